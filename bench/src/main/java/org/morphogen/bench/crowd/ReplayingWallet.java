package org.morphogen.bench.crowd;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.morphogen.bench.crowd.Script.Action;
import org.morphogen.bench.crowd.Script.RoundTrip;
import org.morphogen.bench.crowd.Script.Sent;
import org.morphogen.bench.crowd.Script.Wave;
import org.morphogen.bench.measure.LoopbackCallers;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Failure;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;

/** Sends a script's requests from an address of its own, at the party's newest epoch. One thread plays it. */
final class ReplayingWallet implements AutoCloseable {
    private static final int MAX_TRIES = 3;

    /** Without it, a closed loop would flood a node that fails at once. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    /** Both real wallets keep at most this many queries of a wave open at a node. */
    private static final int MAX_OPEN_QUERIES = 4;

    private final BlockFollower blocks;
    private final List<NodeConnection> nodes;
    private final Tally tally;

    ReplayingWallet(int number, Target target, Tally tally) {
        this.tally = tally;
        blocks = new BlockFollower(number, target, tally);
        nodes = target.nodes().stream()
                .map(node -> new NodeConnection(LoopbackCallers.channel(number, node)))
                .toList();
    }

    void awaitView() throws InterruptedException {
        var _ = blocks.head();
    }

    /** Plays an action as a burst: at one epoch, and to its end whatever fails, unless the trial is over. */
    void play(Action action, BooleanSupplier goesOn) throws InterruptedException {
        EpochBinding at = blocks.head();
        ByteString mark = at.getDigest().substring(0, Epoch.MARK_BYTES);
        for (Sent<PlainRequest> read : action.plainReads()) {
            if (!goesOn.getAsBoolean()) {
                return;
            }
            try {
                nodes.get(read.node())
                        .readPlain(read.request().toBuilder()
                                .setEpoch(at.getEpoch())
                                .setEpochMark(mark)
                                .build());
            } catch (StatusRuntimeException e) {
                tally.failed(String.valueOf(e.getMessage()));
                break;
            }
        }
        for (Wave wave : action.waves()) {
            if (!goesOn.getAsBoolean()) {
                return;
            }
            play(wave, at);
        }
    }

    /** The wave's time is without the client's own pauses, which would flatter every ratio. */
    private void play(Wave wave, EpochBinding epoch) throws InterruptedException {
        long nanos = 0;
        for (RoundTrip trip : wave.roundTrips()) {
            Thread.sleep(trip.pause());
            long sent = System.nanoTime();
            Optional<Failure> failure =
                    ask(trip.queries().stream().map(one -> at(epoch, one)).toList());
            if (failure.isPresent()) {
                tally.failed(failure.get().getMessage());
                tally.wave(wave.shape(), System.nanoTime(), Double.POSITIVE_INFINITY);
                Thread.sleep(AFTER_FAILURE);
                return;
            }
            nanos += System.nanoTime() - sent;
        }
        tally.wave(wave.shape(), System.nanoTime(), (double) nanos);
    }

    /** Sends queries, and those that a busy node refuses again when it says. Returns why one has no rows. */
    private Optional<Failure> ask(List<Sent<QueryRequest>> queries) throws InterruptedException {
        List<Sent<QueryRequest>> open = queries;
        for (int tries = 1; ; tries++) {
            List<CompletableFuture<QueryAnswer>> answers = sendInTurn(open);
            List<Sent<QueryRequest>> refused = new ArrayList<>();
            long waitMillis = 0;
            for (int i = 0; i < open.size(); i++) {
                QueryAnswer answer = answers.get(i).join();
                Failure why = answer.getFailure();
                if (answer.hasRows()) {
                    tally.answered(open.get(i), answer.getRows());
                } else if (tries < MAX_TRIES && why.getReason().equals(FailureReason.BUSY.name())) {
                    tally.refused();
                    refused.add(open.get(i));
                    waitMillis = Math.max(waitMillis, Long.parseLong(why.getFactsOrDefault("retryAfterMillis", "0")));
                } else {
                    return Optional.of(why);
                }
            }
            if (refused.isEmpty()) {
                return Optional.empty();
            }
            Thread.sleep(Duration.ofMillis(waitMillis));
            open = refused;
        }
    }

    private List<CompletableFuture<QueryAnswer>> sendInTurn(List<Sent<QueryRequest>> queries) {
        List<CompletableFuture<QueryAnswer>> answers = new ArrayList<>();
        Map<Integer, Deque<CompletableFuture<QueryAnswer>>> byNode = new HashMap<>();
        for (Sent<QueryRequest> query : queries) {
            Deque<CompletableFuture<QueryAnswer>> open = byNode.computeIfAbsent(query.node(), _ -> new ArrayDeque<>());
            if (open.size() == MAX_OPEN_QUERIES) {
                var _ = open.removeFirst().join();
            }
            open.add(send(query));
            answers.add(open.getLast());
        }
        return answers;
    }

    private static Sent<QueryRequest> at(EpochBinding epoch, Sent<QueryRequest> query) {
        return new Sent<>(
                query.node(),
                query.request().toBuilder()
                        .setEpoch(epoch.getEpoch())
                        .setEpochMark(epoch.getDigest().substring(0, Epoch.MARK_BYTES))
                        .build());
    }

    CompletableFuture<QueryAnswer> sendAtHead(Sent<QueryRequest> query) throws InterruptedException {
        return send(at(blocks.head(), query));
    }

    CompletableFuture<QueryAnswer> send(Sent<QueryRequest> query) {
        return nodes.get(query.node()).send(query.request());
    }

    @Override
    public void close() {
        blocks.close();
        nodes.forEach(NodeConnection::close);
    }
}
