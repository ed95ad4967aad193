package org.morphogen.client.internal.plain;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.internal.connection.BusyRetries;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.PlainItems;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.row.RowItem;
import org.morphogen.transport.Endpoint;

/** Sends the plain reads of one client, no more at once than a line of 8 Mbit/s brings in time. Thread-safe. */
final class PlainCalls {
    /** Bytes of expected items for which a call takes one permit. */
    private static final int PERMIT_BYTES = 256 << 10;

    /** 6 MiB, and fewer calls than a connection may have. */
    private static final int PERMITS = 24;

    /** A call gets the time that one of three replicas gets for a lookup. */
    private static final int CALLS_PER_DEADLINE = 3;

    private final List<NodeStreams> streams;
    private final Duration deadline;
    private final Semaphore permits = new Semaphore(PERMITS, true);

    /** One request to one node. */
    record Message(int party, Endpoint node, PlainRequest request, int rowBytes) {
        /** Returns whether an answer has an entry for each key, and no more than the key's rows can hold. */
        boolean isAnsweredBy(PlainResponse answer) {
            boolean fits = answer.getKeysCount() == request.getKeysCount();
            for (int i = 0; fits && i < answer.getKeysCount(); i++) {
                long bytes = answer.getKeys(i).getItemsList().stream()
                        .mapToLong(item -> RowItem.OVERHEAD_BYTES + item.size())
                        .sum();
                fits = bytes <= (long) Integer.bitCount(request.getKeys(i).getWays()) * rowBytes;
            }
            return fits;
        }
    }

    PlainCalls(List<NodeStreams> streams, Duration lookupDeadline) {
        this.streams = List.copyOf(streams);
        this.deadline = lookupDeadline.dividedBy(CALLS_PER_DEADLINE);
    }

    /**
     * Waits for room, and sends a message if it is still wanted. The future has the items of each key, or none at all.
     *
     * @param failed hears of a failure before the next message gets the room
     */
    CompletableFuture<List<PlainItems>> send(
            Message message, BooleanSupplier isWanted, Consumer<MorphogenException> failed)
            throws InterruptedException {
        int cost = Math.min(PERMITS, Math.ceilDiv(message.request().getKeysCount() * message.rowBytes(), PERMIT_BYTES));
        permits.acquire(cost);
        if (!isWanted.getAsBoolean()) {
            permits.release(cost);
            return CompletableFuture.completedFuture(List.of());
        }
        return read(message, Deadline.after(deadline.toNanos(), TimeUnit.NANOSECONDS), 0)
                .<List<PlainItems>>handle((answer, thrown) -> {
                    if (answer != null && message.isAnsweredBy(answer)) {
                        return answer.getKeysList();
                    }
                    failed.accept(failure(thrown).orElseGet(() -> misbehaves(message)));
                    return List.of();
                })
                .whenComplete((items, thrown) -> permits.release(cost));
    }

    /** Sends a message, and again when a busy node says. */
    private CompletableFuture<PlainResponse> read(Message message, Deadline until, int retries) {
        return streams.get(message.party())
                .readPlain(message.node(), message.request(), until)
                .exceptionallyCompose(thrown -> failure(thrown)
                        .flatMap(known -> BusyRetries.pause(known, retries, until))
                        .map(pause -> new CompletableFuture<Integer>()
                                .completeOnTimeout(retries + 1, pause.toNanos(), TimeUnit.NANOSECONDS)
                                .thenComposeAsync(next -> read(message, until, next), Thread::startVirtualThread))
                        .orElseGet(() -> CompletableFuture.failedFuture(thrown)));
    }

    private static Optional<MorphogenException> failure(@Nullable Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        return cause instanceof MorphogenException known ? Optional.of(known) : Optional.empty();
    }

    /** Waits for what {@link #send} has returned, which ends by the call's deadline. */
    static List<PlainItems> await(CompletableFuture<List<PlainItems>> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw FailureReason.INTERNAL
                    .because("A plain read failed unexpectedly.")
                    .causedBy(e.getCause());
        }
    }

    private static MorphogenException misbehaves(Message message) {
        return FailureReason.PARTY_MISBEHAVES
                .because("Party " + message.party() + ", node " + message.node()
                        + ": answered a plain read for other keys, or with more than their rows hold.")
                .with("party", Integer.toString(message.party()));
    }
}
