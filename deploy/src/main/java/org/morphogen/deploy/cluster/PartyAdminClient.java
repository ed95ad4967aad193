package org.morphogen.deploy.cluster;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.protocol.v1.AbandonRequest;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.RenewRequest;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.Limits;
import org.morphogen.transport.TlsSettings;

/**
 * Sends admin requests to the coordinator of one local party, and waits until the party has reached a state, such as
 * that all replicas are ready. Thread-safe.
 */
public final class PartyAdminClient implements AutoCloseable {
    private static final int POLL_MILLIS = 50;
    private static final Duration PUBLISH_TIMEOUT = Duration.ofMinutes(10);

    private final LocalParty party;
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final ManagedChannel channel;

    /** Creates a client for the party's coordinator; sends nothing yet. */
    public PartyAdminClient(LocalParty party) {
        this.party = party;
        this.channel = GrpcChannels.channel(party.coordinator(), TlsSettings.NONE, executor);
    }

    /** Waits until the party has a leader and this many live, reachable nodes. */
    public void awaitNodes(int count, Duration timeout) {
        awaitThat(count + " nodes and a leader", timeout, admin -> {
            PartyStatus status = admin.status(StatusRequest.getDefaultInstance());
            long alive = admin.nodes(NodesRequest.getDefaultInstance()).getNodesList().stream()
                    .filter(node -> node.getAlive() && node.getMemoryLimitBytes() > 0)
                    .filter(node -> node.getState() != NodeInfo.State.UNREACHABLE)
                    .count();
            return !status.getLeaderId().isEmpty() && alive >= count;
        });
    }

    /** Waits until every replica of every shard of the served generation is ready. */
    public void awaitAllReplicasReady(Duration timeout) {
        awaitThat(
                "all replicas ready",
                timeout,
                admin -> allReplicasReady(admin.status(StatusRequest.getDefaultInstance())));
    }

    static boolean allReplicasReady(PartyStatus status) {
        return status.getView().hasServing()
                && status.getView().getServing().getShardsList().stream()
                        .flatMap(shard -> shard.getReplicasList().stream())
                        .allMatch(replica -> replica.getReady() && !replica.getCutOff());
    }

    /** Returns the party's status as its coordinator reports it. */
    public PartyStatus status() {
        return stub(Limits.UNARY_DEADLINE).status(StatusRequest.getDefaultInstance());
    }

    /** Returns the party's shard nodes as its coordinator reports them. */
    public List<NodeInfo> nodes() {
        return stub(Limits.UNARY_DEADLINE)
                .nodes(NodesRequest.getDefaultInstance())
                .getNodesList();
    }

    /** Publishes a snapshot and waits until it is served. */
    public void publish(String snapshot, Consumer<PublishProgress> progress) {
        new AdminClient(List.of(party.coordinator()), TlsSettings.NONE, PUBLISH_TIMEOUT)
                .publish(snapshot, false, progress);
    }

    /** Has the next generation built from what the party serves at a block, and served. Returns at once. */
    public void renew(long block) {
        stub(Limits.UNARY_DEADLINE)
                .renew(RenewRequest.newBuilder().setBlockNumber(block).build());
    }

    /** Drops an earlier generation, even if clients may still need it. */
    public void abandon(long generation) {
        stub(Limits.UNARY_DEADLINE)
                .abandon(AbandonRequest.newBuilder()
                        .setGeneration(generation)
                        .setForce(true)
                        .build());
    }

    private void awaitThat(
            String what, Duration timeout, Predicate<AdminServiceGrpc.AdminServiceBlockingStub> condition) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        String last = "no answer yet";
        while (System.nanoTime() < endNanos) {
            party.processes().forEach(ChildProcess::requireAlive);
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                if (condition.test(stub(Duration.ofSeconds(2)))) {
                    return;
                }
                last = "not reached yet";
            } catch (StatusRuntimeException e) {
                last = String.valueOf(e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw FailureReason.UNAVAILABLE.because(partyName() + ": interrupted.");
            }
        }
        throw FailureReason.UNAVAILABLE.because(
                partyName() + ": waited " + timeout.toSeconds() + " s for " + what + " (" + last + ").");
    }

    private AdminServiceGrpc.AdminServiceBlockingStub stub(Duration deadline) {
        return AdminServiceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    private String partyName() {
        return "Party " + party.number();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        executor.shutdownNow();
    }
}
