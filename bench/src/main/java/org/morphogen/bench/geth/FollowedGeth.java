package org.morphogen.bench.geth;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethFollowers;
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

    private final ClosingStack parts = new ClosingStack(_ -> {});
    private final GethFollowers followers;
    private final Geth geth;
    private final Iterator<ClusterView> views;
    private long gas;

    /** Starts one party. {@code folder} must be new. */
    FollowedGeth(Path program, Path folder, GethGenesis genesis, boolean accessLists)
            throws IOException, InterruptedException {
        this(new GethFollowers(
                program,
                new ClusterPlan(ClusterPlan.ownLauncher(), folder, 1, 1, new ByteSize(256 << 20)),
                genesis,
                1,
                "accessLists: " + accessLists + "\n"));
    }

    /** Times party 0 of these, and closes them in the end. */
    FollowedGeth(GethFollowers followers) {
        this.followers = parts.add(followers);
        this.geth = followers.geth();
        try {
            LocalParty party = followers.cluster().party(0);
            ManagedChannel channel = parts.add(
                    GrpcChannels.channel(party.coordinator(), TlsSettings.NONE, Thread::startVirtualThread),
                    ManagedChannel::shutdownNow);
            views = ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.HOURS)
                    .watch(WatchViewRequest.getDefaultInstance());
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    GethFollowers followers() {
        return followers;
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
