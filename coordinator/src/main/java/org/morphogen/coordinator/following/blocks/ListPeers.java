package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.following.tries.BlockApplier;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ChangeListOffer;
import org.morphogen.protocol.v1.ChangeListServiceGrpc;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The party's other coordinators, as far as change lists go. Thread-safe. */
public final class ListPeers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ListPeers.class);

    /** A block waits this long for a coordinator that hangs. */
    private static final Duration OFFER_DEADLINE = Duration.ofMillis(500);

    private static final Duration FETCH_DEADLINE = Duration.ofSeconds(3);

    /** For so long after a failure, a coordinator is asked last, and no block waits for it. */
    private static final Duration REST = Duration.ofSeconds(30);

    /** Compression can add a little. */
    private static final int MAX_PACKED_BYTES = BlockApplier.MAX_LIST_BYTES + (1 << 20);

    private final Supplier<List<Endpoint>> endpoints;
    private final Function<Endpoint, ManagedChannel> channels;
    private final Map<Endpoint, Other> others = new HashMap<>();
    private boolean closed;

    /**
     * @param endpoints returns where the other coordinators are now
     * @param channels opens a channel to one
     */
    public ListPeers(Supplier<List<Endpoint>> endpoints, Function<Endpoint, ManagedChannel> channels) {
        this.endpoints = endpoints;
        this.channels = channels;
    }

    /** Has the others fetch a list, and waits a short time until they have. */
    void offer(ListId id) throws InterruptedException {
        List<Thread> awaited = new ArrayList<>();
        for (Other other : current()) {
            boolean rests = other.rests();
            Thread call = Thread.ofVirtual().name("offer-list").start(() -> other.offer(id));
            if (!rests) {
                awaited.add(call);
            }
        }
        for (Thread call : awaited) {
            call.join();
        }
    }

    /** Returns a compressed list from the first that has it. */
    Optional<ByteString> fetch(ListId id) {
        Map<Boolean, List<Other>> byRest = current().stream().collect(Collectors.partitioningBy(Other::rests));
        return Stream.of(false, true)
                .flatMap(rests -> byRest.getOrDefault(rests, List.of()).stream())
                .flatMap(other -> other.fetch(id).stream())
                .findFirst();
    }

    private synchronized List<Other> current() {
        List<Endpoint> now = closed ? List.of() : endpoints.get();
        for (Endpoint known : List.copyOf(others.keySet())) {
            if (!now.contains(known)) {
                Optional.ofNullable(others.remove(known)).ifPresent(gone -> gone.channel.shutdownNow());
            }
        }
        List<Other> reached = new ArrayList<>();
        for (Endpoint endpoint : now) {
            try {
                reached.add(others.computeIfAbsent(endpoint, at -> new Other(at, channels.apply(at))));
            } catch (MorphogenException e) {
                // Another coordinator's settings must not stop the blocks.
                LOG.debug("Coordinator {} cannot be called. {}", endpoint, e.explain());
            }
        }
        return reached;
    }

    @Override
    public synchronized void close() {
        closed = true;
        others.values().forEach(other -> other.channel.shutdownNow());
    }

    private static final class Other {
        private final Endpoint endpoint;
        private final ManagedChannel channel;
        private volatile long failedNanos = System.nanoTime() - REST.toNanos();

        Other(Endpoint endpoint, ManagedChannel channel) {
            this.endpoint = endpoint;
            this.channel = channel;
        }

        boolean rests() {
            return System.nanoTime() - failedNanos < REST.toNanos();
        }

        void offer(ListId id) {
            try {
                var _ = stub(OFFER_DEADLINE)
                        .offer(ChangeListOffer.newBuilder()
                                .setList(id.message())
                                .build());
                failedNanos = System.nanoTime() - REST.toNanos();
            } catch (StatusRuntimeException e) {
                fail(e);
            }
        }

        Optional<ByteString> fetch(ListId id) {
            try {
                ByteString packed = ByteString.EMPTY;
                Iterator<BlockPart> parts = stub(FETCH_DEADLINE).fetch(id.message());
                while (packed.size() <= MAX_PACKED_BYTES && parts.hasNext()) {
                    packed = packed.concat(parts.next().getData());
                }
                return Optional.of(packed).filter(id::names);
            } catch (StatusRuntimeException e) {
                fail(e);
                return Optional.empty();
            }
        }

        private ChangeListServiceGrpc.ChangeListServiceBlockingStub stub(Duration deadline) {
            return ChangeListServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
        }

        private void fail(StatusRuntimeException e) {
            failedNanos = System.nanoTime();
            LOG.debug("Coordinator {} shares no change list: {}", endpoint, e.getStatus());
        }
    }
}
