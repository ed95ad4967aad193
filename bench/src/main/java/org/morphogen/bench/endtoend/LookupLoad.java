package org.morphogen.bench.endtoend;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.morphogen.bench.measure.LoopbackCallers;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.epoch.Epoch;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.Manifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** Random lookups at one party, sent to the shards of a client's view. */
final class LookupLoad implements AutoCloseable {
    static final int ANSWER_SECONDS = 60;

    private static final int STREAMS = 4;
    private static final int IN_FLIGHT = 192;

    private static final int DIFFERENT_QUESTIONS = 512;

    private final Map<Integer, QuerySender> senders = new HashMap<>();

    /** Different questions. Each has a round trip for each table, which begins when the one before is answered. */
    private final List<List<List<Query>>> questions = new ArrayList<>();

    private record Query(QuerySender sender, QueryRequest request) {}

    /** Returns a sender that is one caller with a few connections. */
    static QuerySender oneCaller(Endpoint node, TlsSettings tls) {
        return new QuerySender(node, tls, STREAMS);
    }

    /** Returns a sender that is as many callers as there are questions in flight. */
    static QuerySender manyCallers(Endpoint node) {
        return new QuerySender(IN_FLIGHT, caller -> LoopbackCallers.channel(caller, node));
    }

    /** Connects to the shards. Each question looks something up in each of the tables, in their order. */
    LookupLoad(
            Function<Shard, QuerySender> connect,
            List<RandomTable> tables,
            Manifest manifest,
            ServedGeneration serving) {
        serving.getShardsList().forEach(shard -> senders.put(shard.getId(), connect.apply(shard)));
        for (int i = 0; i < DIFFERENT_QUESTIONS; i++) {
            questions.add(tables.stream()
                    .map(table -> roundTrip(
                            table, manifest.table(table.name()).orElseThrow().geometry(), serving))
                    .toList());
        }
    }

    private List<Query> roundTrip(RandomTable table, ChunkGeometry geometry, ServedGeneration serving) {
        return serving.getShardsList().stream()
                .map(shard -> new Query(
                        Objects.requireNonNull(senders.get(shard.getId())), lookup(table, geometry, serving, shard)))
                .filter(query -> query.request().getWaysCount() > 0)
                .toList();
    }

    private static QueryRequest lookup(
            RandomTable table, ChunkGeometry geometry, ServedGeneration serving, Shard shard) {
        DpfKeyGenerator generator = new DpfKeyGenerator(new SecureRandom());
        EpochBinding epoch = serving.getHead();
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .setGeneration(serving.getGeneration())
                .setEpoch(epoch.getEpoch())
                .setEpochMark(epoch.getDigest().substring(0, Epoch.MARK_BYTES))
                .setTable(table.name());
        for (WayChunks way : shard.getChunksList()) {
            if (!way.getTable().equals(table.name())) {
                continue;
            }
            WayKeys.Builder keys = WayKeys.newBuilder().setWay(way.getWay()).addAllChunks(way.getRangesList());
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

    private void ask(List<List<Query>> roundTrips, Consumer<Boolean> whenDone) {
        AtomicInteger open = new AtomicInteger(roundTrips.getFirst().size());
        AtomicBoolean allAnswered = new AtomicBoolean(true);
        roundTrips
                .getFirst()
                .forEach(query -> query.sender().send(query.request(), answered -> {
                    allAnswered.compareAndSet(true, answered);
                    if (open.decrementAndGet() > 0) {
                        return;
                    }
                    if (allAnswered.get() && roundTrips.size() > 1) {
                        ask(roundTrips.subList(1, roundTrips.size()), whenDone);
                    } else {
                        whenDone.accept(allAnswered.get());
                    }
                }));
    }

    private String lastFailure() {
        return senders.values().stream().map(QuerySender::lastFailure).collect(Collectors.joining());
    }

    private int unanswered() {
        return senders.values().stream().mapToInt(QuerySender::unanswered).sum();
    }

    /** Makes one lookup, and fails unless it is answered. */
    boolean oneLookup() throws Exception {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        ask(answered::complete);
        if (!answered.get(ANSWER_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("a lookup failed: " + lastFailure());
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
        return saturateWhile(_ -> System.nanoTime() < end, now -> now >= counted && now < end) / (time.toNanos() / 1e9);
    }

    /**
     * Returns the same rate over the time from the first query to the last answer. Answers come in batches, so a fixed
     * window of a few seconds would be off by several percent.
     */
    double drainedPerSecond(Duration time) throws InterruptedException {
        long begin = System.nanoTime();
        long answered = saturateWhile(_ -> System.nanoTime() - begin < time.toNanos(), _ -> true);
        return answered / ((System.nanoTime() - begin) / 1e9);
    }

    void saturate(int questions) throws InterruptedException {
        var _ = saturateWhile(asked -> asked < questions, _ -> true);
    }

    /**
     * Waits for the last answer, and returns how many came at times that count.
     *
     * @param goesOn is given the number of questions so far
     */
    private long saturateWhile(LongPredicate goesOn, LongPredicate counts) throws InterruptedException {
        AtomicLong done = new AtomicLong();
        Semaphore room = new Semaphore(IN_FLIGHT);
        for (long asked = 0; goesOn.test(asked); asked++) {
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
        while (unanswered() > 0) {
            if (System.nanoTime() > end) {
                throw timeout();
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    private IllegalStateException timeout() {
        return new IllegalStateException(
                unanswered() + " lookups are unanswered after " + ANSWER_SECONDS + " s: " + lastFailure());
    }

    @Override
    public void close() {
        senders.values().forEach(QuerySender::close);
    }
}
