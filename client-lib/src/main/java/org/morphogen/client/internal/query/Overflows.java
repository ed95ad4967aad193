package org.morphogen.client.internal.query;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.client.internal.view.CommonView;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.OverflowRequest;

/**
 * The keys without a row, at the epochs that are looked up. For each such epoch the whole list is fetched once, whatever
 * is looked up and found, so that nobody sees who needs it. While both parties state that the list is empty, nothing is
 * fetched. One answer of any node of either party is enough, since both parties state the list's digest. Thread-safe.
 */
public final class Overflows {
    /** Maximum number of epochs whose lists are kept; each takes up to some MiB. */
    private static final int MAX_EPOCHS = 4;

    private final List<NodeStreams> streams;
    private final ReplicaChoice choice;
    private final LookupLimits limits;
    private final Executor executor;
    private final Map<Epoch, CompletableFuture<Overflow>> newestLast = new LinkedHashMap<>();

    /** A node that may be asked. */
    private record Source(int party, ShardReplica replica, long generation) {}

    public Overflows(List<NodeStreams> streams, ReplicaOrder order, LookupLimits limits, Executor executor) {
        this.streams = List.copyOf(streams);
        this.choice = new ReplicaChoice(order, limits.maxAttempts());
        this.limits = limits;
        this.executor = executor;
    }

    /**
     * Returns the list of an epoch that both parties serve; does not block. The future fails with the reason why the last
     * node did not return it.
     */
    public synchronized CompletableFuture<Overflow> of(CommonView view, Epoch epoch) {
        if (epoch.overflow().equals(Overflow.EMPTY.digest())) {
            return CompletableFuture.completedFuture(Overflow.EMPTY);
        }
        CompletableFuture<Overflow> known = newestLast.remove(epoch);
        CompletableFuture<Overflow> list = known == null || known.isCompletedExceptionally()
                ? CompletableFuture.supplyAsync(() -> fetch(view, epoch), executor)
                : known;
        newestLast.put(epoch, list);
        if (newestLast.size() > MAX_EPOCHS) {
            newestLast.remove(newestLast.keySet().iterator().next());
        }
        return list;
    }

    /**
     * Waits for a list.
     *
     * @param timeout longest time to wait; the list is still being fetched then, for later lookups
     */
    public static Overflow await(CompletableFuture<Overflow> list, Duration timeout) throws InterruptedException {
        try {
            return list.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw FailureReason.DEADLINE_PASSED.because(
                    "The list of keys without a row did not arrive in time. It is still being fetched: try again.");
        } catch (ExecutionException e) {
            throw asFailure(e.getCause());
        }
    }

    private Overflow fetch(CommonView view, Epoch epoch) {
        MorphogenException last = FailureReason.UNAVAILABLE.because("Neither party has a node.");
        List<Source> sources = sources(view, epoch);
        Duration timeout = limits.deadline().dividedBy(Math.max(1, sources.size()));
        for (Source source : sources) {
            NodeStreams nodes = streams.get(source.party());
            try {
                OverflowRequest request = OverflowRequest.newBuilder()
                        .setGeneration(source.generation())
                        .setEpoch(epoch.number())
                        .setEpochMark(ByteString.copyFrom(epoch.mark()))
                        .build();
                Deadline deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
                byte[] entries = nodes.overflow(source.replica().endpoint(), request, deadline)
                        .join()
                        .getEntries()
                        .toByteArray();
                return checked(view, epoch, entries);
            } catch (CompletionException e) {
                nodes.avoided().failed(source.replica().endpoint());
                last = asFailure(e.getCause());
            } catch (IllegalArgumentException e) {
                last = FailureReason.PARTY_MISBEHAVES
                        .because("Party " + source.party() + " returned a wrong list of keys without a row: "
                                + e.getMessage() + ".")
                        .with("party", Integer.toString(source.party()));
            }
        }
        throw last;
    }

    /** Returns the nodes to ask, one after the other: those of both parties by turns. */
    private List<Source> sources(CommonView view, Epoch epoch) {
        List<List<Source>> byParty = new ArrayList<>();
        for (int party = 0; party < streams.size(); party++) {
            int of = party;
            List<ShardReplica> all = view.served(party).shards().stream()
                    .flatMap(shard -> shard.replicas().stream())
                    .distinct()
                    .toList();
            byParty.add(choice.attempts(all, streams.get(party)).stream()
                    .map(replica -> new Source(of, replica, view.served(of).generation()))
                    .toList());
        }
        List<Source> sources = new ArrayList<>();
        int first = (int) (epoch.number() % byParty.size());
        for (int attempt = 0; attempt < choice.maxAttempts(); attempt++) {
            for (int i = 0; i < byParty.size(); i++) {
                List<Source> party = byParty.get((first + i) % byParty.size());
                if (attempt < party.size()) {
                    sources.add(party.get(attempt));
                }
            }
        }
        return sources;
    }

    private static Overflow checked(CommonView view, Epoch epoch, byte[] entries) {
        Overflow list = Overflow.decode(entries);
        if (!list.digest().equals(epoch.overflow())) {
            throw new IllegalArgumentException("it does not have the digest that both parties state");
        }
        for (OverflowEntry entry : list.entries()) {
            entry.within(view.snapshot()
                    .manifest()
                    .table(entry.table())
                    .orElseThrow(() -> new IllegalArgumentException("an entry belongs to no table")));
        }
        return list;
    }

    private static MorphogenException asFailure(@Nullable Throwable cause) {
        return cause instanceof MorphogenException known
                ? known
                : FailureReason.INTERNAL
                        .because("Fetching the list of keys without a row failed unexpectedly.")
                        .causedBy(cause);
    }
}
