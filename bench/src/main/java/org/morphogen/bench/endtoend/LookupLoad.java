package org.morphogen.bench.endtoend;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.epoch.Epoch;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.Manifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** Random lookups at one address of a shard node that holds all tables. */
final class LookupLoad implements AutoCloseable {
    static final int ANSWER_SECONDS = 60;

    private static final int STREAMS = 4;
    private static final int IN_FLIGHT = 192;
    private static final int WAYS = 3;
    private static final int DIFFERENT_QUESTIONS = 512;

    private final QuerySender sender;
    /** Different questions; each is a message for each table, sent when the one before is answered. */
    private final List<List<QueryRequest>> questions = new ArrayList<>();

    /** Connects to the node. Each question looks something up in each of the tables, in their order. */
    LookupLoad(Endpoint node, TlsSettings tls, List<RandomTable> tables, Manifest manifest, ServedGeneration serving) {
        for (int i = 0; i < DIFFERENT_QUESTIONS; i++) {
            questions.add(question(tables, manifest, serving));
        }
        sender = new QuerySender(node, tls, STREAMS);
    }

    private static List<QueryRequest> question(List<RandomTable> tables, Manifest manifest, ServedGeneration serving) {
        List<QueryRequest> messages = new ArrayList<>();
        for (int i = 0; i < tables.size(); i++) {
            messages.add(lookup(tables.get(i), manifest.tables().get(i).geometry(), serving));
        }
        return messages;
    }

    private static QueryRequest lookup(RandomTable table, ChunkGeometry geometry, ServedGeneration serving) {
        DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());
        EpochBinding epoch = serving.getHead();
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .setGeneration(serving.getGeneration())
                .setEpoch(epoch.getEpoch())
                .setEpochMark(epoch.getDigest().substring(0, Epoch.MARK_BYTES))
                .setTable(table.name());
        for (int way = 0; way < WAYS; way++) {
            WayKeys.Builder keys = WayKeys.newBuilder()
                    .setWay(way)
                    .addChunks(ChunkRange.newBuilder().setCount(geometry.chunksPerWay()));
            for (int i = 0; i < table.keysPerWay(); i++) {
                long row = ThreadLocalRandom.current().nextLong(geometry.rowsPerWay());
                var key = generator.generate(geometry.domain(), row).party0();
                keys.addKeys(ByteString.copyFrom(DpfKeyCodec.encode(key)));
            }
            request.addWays(keys);
        }
        return request.build();
    }

    /** Asks a random question. Calls {@code whenDone} once: with true when all is answered, with false if a query failed. */
    void ask(Consumer<Boolean> whenDone) {
        ask(questions.get(ThreadLocalRandom.current().nextInt(questions.size())), whenDone);
    }

    private void ask(List<QueryRequest> messages, Consumer<Boolean> whenDone) {
        sender.send(messages.getFirst(), answered -> {
            if (answered && messages.size() > 1) {
                ask(messages.subList(1, messages.size()), whenDone);
            } else {
                whenDone.accept(answered);
            }
        });
    }

    /** Makes one lookup, and fails unless it is answered. */
    boolean oneLookup() throws Exception {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        ask(answered::complete);
        if (!answered.get(ANSWER_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a lookup failed: " + sender.lastFailure());
        }
        return true;
    }

    /**
     * Returns how many lookups the node answers in a second at full load, with {@value #IN_FLIGHT} of them always in
     * flight.
     */
    double saturatedPerSecond(Duration warmUp, Duration time) throws InterruptedException {
        long counted = System.nanoTime() + warmUp.toNanos();
        long end = counted + time.toNanos();
        return saturateUntil(end, now -> now >= counted && now < end) / (time.toNanos() / 1e9);
    }

    /**
     * Returns the same rate over the time from the first query to the last answer. Answers come in batches, so a fixed
     * window of a few seconds would be off by several percent.
     */
    double drainedPerSecond(Duration time) throws InterruptedException {
        long begin = System.nanoTime();
        long answered = saturateUntil(begin + time.toNanos(), _ -> true);
        return answered / ((System.nanoTime() - begin) / 1e9);
    }

    /** Waits for the last answer, and returns how many came at times that count. */
    private long saturateUntil(long end, LongPredicate counts) throws InterruptedException {
        AtomicLong done = new AtomicLong();
        Semaphore room = new Semaphore(IN_FLIGHT);
        while (System.nanoTime() < end) {
            room.acquire();
            ask(succeeded -> {
                if (succeeded && counts.test(System.nanoTime())) {
                    done.incrementAndGet();
                }
                room.release();
            });
        }
        if (!room.tryAcquire(IN_FLIGHT, ANSWER_SECONDS, TimeUnit.SECONDS)) {
            throw timeout();
        }
        return done.get();
    }

    void awaitAnswers() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(ANSWER_SECONDS);
        while (sender.unanswered() > 0) {
            if (System.nanoTime() > end) {
                throw timeout();
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private IllegalStateException timeout() {
        return new IllegalStateException(sender.unanswered() + " lookups are unanswered after " + ANSWER_SECONDS
                + " s: " + sender.lastFailure());
    }

    @Override
    public void close() {
        sender.close();
    }
}
