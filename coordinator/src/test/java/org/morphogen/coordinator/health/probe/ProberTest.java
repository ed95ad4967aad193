package org.morphogen.coordinator.health.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.cluster.membership.CoordinatorRegistration;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;
import org.morphogen.snapshot.Manifest;

/** Party 0 has a coordinator and a node with a port for browsers; party 1 has one node. All answers are empty. */
@SuppressWarnings("NullAway.Init")
class ProberTest {
    private static final ByteString HASH = ByteString.copyFrom(new byte[32]);
    private static final List<String> OWN = List.of("c:443", "c:8443", "own:443", "own:8443");

    @TempDir
    private Path folder;

    private final Calls calls = new Calls();
    private ClusterView other = view(1, List.of(replica("other")));
    private ClusterView own = view(0, List.of(replica("own").setWebEndpoint("own:8443")));
    private long nanos;

    @Test
    void triesEveryAddressThatClientsAreGivenEveryFiveSeconds() throws Exception {
        Prober prober = prober(ProbeSettings.Parties.BOTH);
        prober.poll();
        assertThat(prober.results().answered())
                .extracting(ClientAddress::endpoint)
                .containsExactlyInAnyOrder("c:443", "c:8443", "own:443", "own:8443", "other:443");

        assertThat(prober.results().warnings()).hasSize(1);
        pollAfter(prober, 4);
        assertThat(calls.called).hasSize(5);
        pollAfter(prober, 1);
        assertThat(calls.called).hasSize(10);
    }

    @Test
    void aNodeThatNeverAnsweredHasFailedAtTheSecondTry() throws Exception {
        calls.failing.put("other:443", FailureReason.UNAVAILABLE);
        Prober prober = prober(ProbeSettings.Parties.BOTH);
        prober.poll();
        assertThat(prober.results().answered())
                .extracting(ClientAddress::endpoint)
                .containsExactlyInAnyOrderElementsOf(OWN);
        assertThat(prober.results().failed()).isEmpty();

        pollAfter(prober, 1);
        assertThat(prober.results().failed())
                .containsExactly(Map.entry(
                        ClientAddress.of(1, replica("other").build()), new ProbeFailure("other:443 fails.", false)));

        calls.failing.clear();
        pollAfter(prober, 5);
        assertThat(prober.results().failed()).isEmpty();
        assertThat(prober.results().answered()).hasSize(5);
    }

    @Test
    void whatCannotBeTriedIsNotCheckedAndNoFailure() throws Exception {
        calls.failing.put("other:443", FailureReason.NOT_ALLOWED);
        Prober prober = prober(ProbeSettings.Parties.OTHER);
        prober.poll();
        pollAfter(prober, 5);

        assertThat(calls.called).containsExactly("other:443", "other:443");
        assertThat(prober.results().failed()).isEmpty();
        assertThat(prober.results().notChecked())
                .isEqualTo(Map.of(0, "'probe.parties' leaves it out", 1, "it wants a token"));
    }

    @Test
    void anAddressThatCannotBeCalledHidesNoOtherFailure() throws Exception {
        other = view(1, List.of(replica("unix")));
        calls.failing.put("own:443", FailureReason.UNAVAILABLE);
        Prober prober = prober(ProbeSettings.Parties.BOTH);
        prober.poll();
        pollAfter(prober, 1);

        assertThat(prober.results().failed().keySet())
                .extracting(ClientAddress::endpoint)
                .containsExactlyInAnyOrder("own:443", "unix:443");
    }

    @Test
    void aWrongSumFailsNoAddress() throws Exception {
        Prober prober = prober(ProbeSettings.Parties.BOTH);
        prober.poll();
        pollAfter(prober, 5);

        assertThat(prober.results().wrongSeal()).contains(TestSnapshots.TABLE);
        assertThat(prober.results().failed()).isEmpty();
    }

    @Test
    void theOtherPartyCannotHaveAnyNumberOfAddressesCalled() throws Exception {
        other = view(
                1, IntStream.range(0, 100).mapToObj(i -> replica("other" + i)).toList());
        prober(ProbeSettings.Parties.OTHER).poll();

        assertThat(calls.called).hasSize(8);
    }

    @Test
    void theOtherPartyCannotHastenProbesByChangingItsView() throws Exception {
        Prober prober = prober(ProbeSettings.Parties.OTHER);
        for (int i = 0; i < 10; i++) {
            other = view(1, List.of(replica("other" + i)));
            prober.poll();
        }
        assertThat(calls.called).containsExactly("other0:443");

        pollAfter(prober, 1);
        assertThat(calls.called).containsExactly("other0:443", "other9:443");
    }

    @Test
    void anEntryNodeIsProbedForWhatItForwardsAndNotBlamedForItsHolder() throws Exception {
        divideTheWay();
        calls.failingChunk = 2;
        Prober prober = prober(ProbeSettings.Parties.OWN);
        prober.poll();
        pollAfter(prober, 1);

        assertThat(calls.called).filteredOn("entry:443"::equals).hasSize(4);
        assertThat(prober.results().failed().keySet())
                .extracting(ClientAddress::id)
                .containsOnly("holder");
    }

    @Test
    void aPortForBrowsersExcusesNoEntryNode() throws Exception {
        divideTheWay();
        calls.failingChunk = 2;
        calls.answersAlways = "holder:443";
        Prober prober = prober(ProbeSettings.Parties.OWN);
        prober.poll();
        pollAfter(prober, 1);

        assertThat(prober.results().failed().keySet())
                .extracting(ClientAddress::endpoint)
                .containsExactlyInAnyOrder("entry:443", "holder:8443");
    }

    private void divideTheWay() {
        ClusterView.Builder divided = view(0, List.of(replica("entry"))).toBuilder();
        Shard.Builder behind = divided.getServing().getShards(0).toBuilder()
                .setId(1)
                .setReplicas(0, replica("holder").setWebEndpoint("holder:8443"));
        behind.getChunksBuilder(0).getRangesBuilder(0).setFirst(1).setCount(2);
        divided.getServingBuilder()
                .addShards(behind)
                .getShardsBuilder(0)
                .getChunksBuilder(0)
                .getRangesBuilder(0)
                .setCount(1);
        own = divided.build();
    }

    private void pollAfter(Prober prober, int seconds) throws InterruptedException {
        nanos += Duration.ofSeconds(seconds).toNanos();
        prober.poll();
    }

    private Prober prober(ProbeSettings.Parties parties) {
        Manifest manifest = TestSnapshots.write(folder, "snapshot", 1).manifest();
        List<CoordinatorRegistration> coordinators =
                List.of(new CoordinatorRegistration("c", "c:7100", "1.0", "c:443", "c:8443"));
        return new Prober(
                parties,
                () -> Optional.of(new Prober.Sight(own, List.of(other), coordinators)),
                _ -> manifest,
                calls,
                () -> nanos);
    }

    private static Replica.Builder replica(String id) {
        return Replica.newBuilder().setNodeId(id).setEndpoint(id + ":443").setReady(true);
    }

    private static ClusterView view(int party, List<Replica.Builder> replicas) {
        EpochBinding head = EpochBinding.newBuilder()
                .setDigest(HASH)
                .setBlockHash(HASH)
                .setStateRoot(HASH)
                .setOverflow(HASH)
                .build();
        Shard.Builder shard = Shard.newBuilder()
                .addChunks(WayChunks.newBuilder()
                        .setTable(TestSnapshots.TABLE)
                        .addRanges(ChunkRange.newBuilder().setCount(3)));
        replicas.forEach(shard::addReplicas);
        return ClusterView.newBuilder()
                .setParty(party)
                .setServing(ServedGeneration.newBuilder()
                        .setSnapshotDigest(HASH)
                        .setHead(head)
                        .addWindow(head)
                        .addShards(shard))
                .build();
    }

    private static final class Calls implements ProbeCalls {
        private final List<String> called = new CopyOnWriteArrayList<>();
        private final Map<String, FailureReason> failing = new ConcurrentHashMap<>();
        private volatile int failingChunk = -1;
        private volatile String answersAlways = "";

        @Override
        public AnswerRows query(ClientAddress node, QueryRequest request) {
            readView(node);
            if (request.getWays(0).getChunks(0).getFirst() == failingChunk
                    && !node.endpoint().equals(answersAlways)) {
                throw FailureReason.DEADLINE_PASSED.because("its holder hangs");
            }
            return AnswerRows.getDefaultInstance();
        }

        @Override
        public void readView(ClientAddress address) {
            called.add(address.endpoint());
            if (address.endpoint().startsWith("unix:")) {
                throw new IllegalArgumentException("not a socket");
            }
            FailureReason reason = failing.get(address.endpoint());
            if (reason != null) {
                throw reason.because(address.endpoint() + " fails");
            }
        }

        @Override
        public Optional<String> excuse(ClientAddress address, MorphogenException failure) {
            return Optional.of("it wants a token").filter(_ -> failure.reason() == FailureReason.NOT_ALLOWED);
        }

        @Override
        public List<PartyWarning> takeWarnings() {
            return List.of(PartyWarning.getDefaultInstance());
        }
    }
}
