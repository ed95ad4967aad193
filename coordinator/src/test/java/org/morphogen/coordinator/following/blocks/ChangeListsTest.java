package org.morphogen.coordinator.following.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestParty;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.following.archive.BlockParts;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ChangeListId;
import org.morphogen.protocol.v1.ChangeListOffer;
import org.morphogen.protocol.v1.ChangeListServiceGrpc;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;
import org.morphogen.trie.ChangeList;

class ChangeListsTest {
    private static final int WINDOW = 2;

    @TempDir
    Path folder;

    private final FakeViews views = new FakeViews();
    private final List<Endpoint> others = new CopyOnWriteArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final ListPeers peers = new ListPeers(
            () -> List.copyOf(others), to -> GrpcChannels.channel(to, TlsSettings.NONE, Thread::startVirtualThread));

    @AfterEach
    void stop() {
        peers.close();
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void keepsTheStatedListsAndTwoWindowsOfOthers() throws Exception {
        ChangeLists lists = open("own");
        lists.add(hash(1), list(1));
        views.show(stating(lists, 1));

        for (int block = 2; block <= 20; block++) {
            lists.add(hash(block), list(block));
        }

        assertThat(folder.resolve("own").toFile().list()).hasSize(1 + 2 * WINDOW);
        ChangeLists restarted = open("own");
        assertThat(restarted.find(hash(1))).contains(Gzip.pack(list(1)));
        assertThat(restarted.find(hash(16))).isEmpty();
        assertThat(restarted.find(hash(17))).isPresent();
    }

    @Test
    void statesDigestsOfTheViewBeforeUnlessTheyDoNotFitItsWindow() throws Exception {
        ChangeLists leader = open("leader");
        leader.add(hash(1), list(1));
        ClusterView before = stating(leader, 1);
        List<EpochBinding> window =
                FakeViews.of(Chains.infos('a', 1, 2)).getServing().getWindowList();
        ClusterView.Builder unfit = before.toBuilder();
        unfit.getServingBuilder().addWindow(window.getLast());

        assertThat(open("next").digests(window, before))
                .containsExactly(DeltaCodec.bytes(Keccak256.of(list(1).toByteArray())), ByteString.EMPTY);
        assertThat(open("next").digests(window, unfit.build())).isEmpty();
    }

    @Test
    void aDamagedListIsFetchedAgainPastACoordinatorThatFailsAndOneThatIsWrong() throws Exception {
        ChangeLists sound = open("sound");
        sound.add(hash(1), list(1));
        open("own").add(hash(1), list(1));
        views.show(stating(sound, 1));
        try (Stream<Path> files = Files.list(folder.resolve("own"))) {
            Files.write(files.findFirst().orElseThrow(), Gzip.pack(list(2)).toByteArray());
        }
        listen(List.of());
        listen(List.of(new ChangeListServiceGrpc.ChangeListServiceImplBase() {
            @Override
            public void fetch(ChangeListId request, StreamObserver<BlockPart> reply) {
                BlockParts.send(Gzip.pack(list(2)), reply, () -> {});
            }
        }));
        listen(List.of(new ChangeListEndpoint(sound)));

        assertThat(open("own").find(hash(1))).contains(Gzip.pack(list(1)));

        open("late").catchUp();
        others.clear();
        assertThat(open("own").find(hash(1))).isPresent();
        assertThat(open("late").find(hash(1))).isPresent();
    }

    @Test
    void anOfferedListIsKeptBeforeAnyViewStatesIt() throws Exception {
        ChangeLists leader = open("leader");
        leader.add(hash(1), list(1));
        listen(List.of(new ChangeListEndpoint(leader)));
        listen(List.of(new ChangeListEndpoint(open("follower"))));
        ListId id = new ListId(hash(1), Keccak256.of(list(1).toByteArray()));

        TestParty.calling(
                others.getLast(),
                channel -> ChangeListServiceGrpc.newBlockingStub(channel)
                        .offer(ChangeListOffer.newBuilder()
                                .setList(id.message())
                                .build()));
        servers.forEach(Server::shutdownNow);

        assertThat(open("follower").own(id)).contains(Gzip.pack(list(1)));
    }

    @Test
    void aDiskAndACoordinatorThatFailStopNoBlock() throws Exception {
        Files.createFile(folder.resolve("own"));
        listen(List.of());
        ChangeLists lists = open("own");

        lists.add(hash(1), list(1));
        views.show(stating(lists, 1));

        assertThat(views.current().getServing().getChangeListsCount()).isOne();
        assertThat(lists.find(hash(1))).contains(Gzip.pack(list(1)));
    }

    private ChangeLists open(String name) {
        return new ChangeLists(views, folder.resolve(name), peers, WINDOW, MonotonicClock.SYSTEM);
    }

    private void listen(List<BindableService> services) throws IOException {
        Server server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0), TlsSettings.NONE, List.of(), services, Thread::startVirtualThread)
                .start();
        servers.add(server);
        others.add(new Endpoint("127.0.0.1", server.getPort()));
    }

    private static ClusterView stating(ChangeLists lists, int block) {
        ClusterView.Builder view = FakeViews.of(Chains.infos('a', block, block)).toBuilder();
        List<ByteString> digests = lists.digests(view.getServing().getWindowList(), ClusterView.getDefaultInstance());
        view.getServingBuilder().addAllChangeLists(digests);
        return view.build();
    }

    private static Bytes32 hash(long block) {
        return Chains.info('a', block).hash();
    }

    private static ByteString list(long block) {
        return ByteString.copyFrom(new ChangeList(hash(block), new TreeMap<>()).encode());
    }
}
