package org.morphogen.bench.geth;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.settings.ByteSize;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** A geth, and a party of real processes that follows it from its genesis. */
final class FollowedGeth implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(5);
    private static final String SNAPSHOT = "genesis";

    private final ClosingStack parts = new ClosingStack(_ -> {});
    private final Geth geth;
    private final Iterator<ClusterView> views;
    private long gas;

    /** @param folder must be new */
    FollowedGeth(Path program, Path folder, GethGenesis genesis, boolean accessLists)
            throws IOException, InterruptedException {
        try {
            Path state = Geth.init(program, folder.resolve("geth"), genesis);
            LocalCluster cluster = parts.add(new LocalCluster(
                    new ClusterPlan(ClusterPlan.ownLauncher(), folder, 1, 1, new ByteSize(256 << 20))));
            geth = parts.add(Geth.start(program, folder.resolve("geth"), cluster.freeEndpoint(), "--cache=1024"));
            LocalParty party = cluster.party(0);
            SnapshotBuilder.build(
                    SnapshotPlan.ofState(
                            new SnapshotBlock.FoundByNode(),
                            new StatePlan(TableInput.file(state), Optional.empty(), Optional.of(geth.url()), false)),
                    party.snapshots().resolve(SNAPSHOT),
                    BuildListener.SILENT);
            Files.writeString(
                    party.coordinatorSettings(),
                    "ethereumNode: %s\naccessLists: %s\n".formatted(geth.url(), accessLists),
                    StandardOpenOption.APPEND);
            party.start();
            try (PartyAdminClient admin = new PartyAdminClient(party)) {
                admin.awaitNodes(1, TIMEOUT);
                admin.publish(SNAPSHOT, _ -> {});
                admin.awaitAllReplicasReady(TIMEOUT);
            }
            ManagedChannel channel = parts.add(
                    GrpcChannels.channel(party.coordinator(), TlsSettings.NONE, Thread::startVirtualThread),
                    ManagedChannel::shutdownNow);
            views = ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.HOURS)
                    .watch(WatchViewRequest.getDefaultInstance());
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    /** Has geth make a block, and returns the nanoseconds from its being geth's head to its being the party's. */
    long nanosToHead(List<Map<String, Object>> transactions) throws InterruptedException {
        long block = geth.head() + 1;
        long nonce = geth.nonce() + transactions.size();
        geth.send(transactions);
        long sent = System.nanoTime();
        while (geth.head() < block && System.nanoTime() - sent < TIMEOUT.toNanos()) {
            Thread.sleep(POLL);
        }
        long made = System.nanoTime();
        for (ServedGeneration served = views.next().getServing();
                served.getHead().getBlockNumber() < block;
                served = views.next().getServing()) {
            if (!served.getStalled().isEmpty() && served.getHead().getBlockNumber() == block - 1) {
                throw new IllegalStateException("block " + block + " did not become the head: " + served.getStalled());
            }
        }
        long taken = System.nanoTime() - made;
        if (geth.head() != block || geth.nonce() != nonce) {
            throw new IllegalStateException("the transactions do not fit into one block");
        }
        gas = Long.decode(geth.call("eth_getBlockByNumber", Anvil.hex(block), false)
                .get("gasUsed")
                .asText());
        return taken;
    }

    /** Returns the gas that the last block has used. */
    long gas() {
        return gas;
    }

    @Override
    public void close() {
        parts.close();
    }
}
