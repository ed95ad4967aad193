package org.morphogen.node.forward;

import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ForwardServiceGrpc.ForwardServiceStub;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.server.fairness.Peer;
import org.morphogen.transport.Limits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to another node of the party. Its time is counted in ticks, so that a pause of this process does not look
 * like silence of the other. Thread-safe.
 */
final class HolderLink implements ShardHolder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HolderLink.class);

    static final int TICKS_UNTIL_SILENT = 4;
    static final int TICKS_UNTIL_LOST = 20;

    /** Both sides check certificates only when a call begins, and a tracing agent reports a call only when it ends. */
    static final int TICKS_OF_A_CALL = 120;

    private final String nodeId;
    private final ManagedChannel channel;
    private final ForwardServiceStub node;
    private final ForwardCounts counts;
    private final AtomicInteger quietTicks = new AtomicInteger();
    private final List<HolderStream> retired = new ArrayList<>();
    private volatile State state = State.UNKNOWN;
    private HolderStream stream;
    private int age;

    enum State {
        /** The first call has neither been answered nor failed. */
        UNKNOWN,
        REACHED,
        UNREACHED
    }

    /** @param node holds its calls back until the server has shown who it is */
    HolderLink(String nodeId, ManagedChannel channel, ForwardServiceStub node, ForwardCounts counts) {
        this.nodeId = nodeId;
        this.channel = channel;
        this.node = node;
        this.counts = counts;
        this.stream = open();
    }

    private HolderStream open() {
        HolderStream opened = new HolderStream(nodeId, this::heard);
        opened.start(node);
        opened.ping();
        return opened;
    }

    private void heard() {
        quietTicks.set(0);
        if (state == State.UNREACHED) {
            LOG.info("Node {} answers forwarded queries again", nodeId);
        }
        state = State.REACHED;
    }

    State state() {
        return state;
    }

    @Override
    public boolean isSilent() {
        return state == State.UNREACHED || quietTicks.get() > TICKS_UNTIL_SILENT;
    }

    @Override
    public CompletableFuture<ForwardedAnswer> ask(Peer from, ForwardedRequest request) {
        ForwardedRequest.Builder named = request.toBuilder().setCaller(from.toMessage());
        // The holder would end the call, and with it the queries of all other clients.
        if (named.setId(Long.MAX_VALUE).build().getSerializedSize() > Limits.MAX_REQUEST_BYTES) {
            return CompletableFuture.completedFuture(ShardHolder.failure(
                    FailureReason.REQUEST_TOO_LARGE.because("the request is too long to be forwarded.")));
        }
        counts.sent().increment();
        synchronized (this) {
            return stream.ask(named);
        }
    }

    synchronized void tick() {
        retired.removeIf(old -> old.problem().isPresent());
        if (quietTicks.incrementAndGet() > TICKS_UNTIL_LOST) {
            endAll("It does not answer.");
            quietTicks.set(0);
            channel.enterIdle();
        }
        Optional<String> problem = stream.problem();
        if (problem.isPresent()) {
            if (state != State.UNREACHED) {
                LOG.warn(
                        "Queries cannot be forwarded to node {} at {}. {}", nodeId, channel.authority(), problem.get());
            }
            state = State.UNREACHED;
            channel.resetConnectBackoff();
            replaceStream();
        } else if (++age >= TICKS_OF_A_CALL) {
            stream.retire();
            retired.add(stream);
            replaceStream();
        } else {
            stream.ping();
        }
    }

    private void replaceStream() {
        stream = open();
        age = 0;
    }

    private void endAll(String why) {
        stream.end(why);
        retired.forEach(old -> old.end(why));
    }

    @Override
    public synchronized void close() {
        endAll("The link is closed.");
        channel.shutdownNow();
    }
}
