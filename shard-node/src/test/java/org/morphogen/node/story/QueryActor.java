package org.morphogen.node.story;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.morphogen.epoch.Epoch;
import org.morphogen.node.carousel.Carousel;
import org.morphogen.node.carousel.ScanAbort;
import org.morphogen.node.carousel.ScanListener;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.WayScan;
import org.morphogen.node.engine.Accumulators;
import org.morphogen.node.epoch.ChunkAtEpoch;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.server.fairness.Peer;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/** Sends queries to the carousel, and cancels some of them. */
final class QueryActor {
    private static final int LONGEST_PAUSE_NANOS = 300_000;
    private static final int LONGEST_WAIT_NANOS = 1_000_000;
    private static final int ONE_CANCELLED_IN = 8;

    private final Story story;
    private final SimulatedNode node;
    private final SplittableRandom random;

    QueryActor(Story story, SimulatedNode node, SplittableRandom random) {
        this.story = story;
        this.node = node;
        this.random = random;
    }

    void run() throws InterruptedException {
        while (!node.isOver()) {
            story.schedule().sleep(random.nextInt(LONGEST_PAUSE_NANOS));
            Optional<EpochTimeline.Pin> pinned = story.pin(node, story.model().some(random));
            if (pinned.isPresent()) {
                List<TableManifest> tables = story.model().snapshot().manifest().tables();
                new Query(tables.get(random.nextInt(tables.size())), pinned.get()).run();
            }
        }
    }

    private final class Query implements ScanListener {
        private final TableManifest table;
        private final EpochTimeline.Pin pin;
        private final List<Integer> keys;
        private final List<WayScan> ways = new ArrayList<>();
        private final List<ChunkLease> leases = new ArrayList<>();
        private final List<List<ChunkId>> chunks = new ArrayList<>();
        private final CountDownLatch finished = new CountDownLatch(1);
        private final long cancelledAtNanos;
        private Optional<List<Accumulators>> rows = Optional.empty();
        private Optional<ScanAbort> abortReason = Optional.empty();

        Query(TableManifest table, EpochTimeline.Pin pin) {
            this.table = table;
            this.pin = pin;
            this.keys = random.ints(1 + random.nextInt(3), 0, StoryQueries.count())
                    .boxed()
                    .toList();
            this.cancelledAtNanos = random.nextInt(ONE_CANCELLED_IN) == 0
                    ? story.schedule().nanoTime() + random.nextInt(LONGEST_WAIT_NANOS)
                    : Long.MAX_VALUE;
        }

        void run() throws InterruptedException {
            IntStream.range(0, table.ways()).forEach(this::addWay);
            ScanRequest request = new ScanRequest(ways, leases, Optional.of(pin));
            if (!ways.isEmpty()) {
                long deadlineMillis = random.nextInt(ONE_CANCELLED_IN) == 0 ? 1 : Carousel.NO_DEADLINE;
                node.carousel().submit(Peer.LOCAL, request, deadlineMillis, this);
                finished.await();
                check(deadlineMillis);
            }
            request.close();
        }

        private void addWay(int way) {
            List<WayScan.Chunk> wayChunks = new ArrayList<>();
            List<ChunkId> ids = new ArrayList<>();
            for (int index = 0; index < table.geometry().chunksPerWay(); index++) {
                ChunkId id = new ChunkId(table.name(), way, index);
                node.chunk(id)
                        .ifPresent(chunk -> wayChunk(chunk).ifPresent(wayChunk -> {
                            wayChunks.add(wayChunk);
                            ids.add(id);
                        }));
            }
            if (!wayChunks.isEmpty()) {
                StoryQueries questions = StoryQueries.of(table);
                ways.add(new WayScan(way, keys.stream().map(questions::key).toList(), wayChunks));
                chunks.add(ids);
            }
        }

        private Optional<WayScan.Chunk> wayChunk(LiveChunk chunk) {
            Optional<ChunkLease> lease = chunk.lease();
            if (lease.isEmpty()) {
                story.requireLeft(node, chunk);
                return Optional.empty();
            }
            leases.add(lease.get());
            return Optional.of(WayScan.Chunk.of(chunk.id().index(), lease.get(), new ChunkAtEpoch(chunk, pin.epoch())));
        }

        @Override
        public boolean isCancelled() {
            return story.schedule().nanoTime() >= cancelledAtNanos;
        }

        @Override
        public void completed(List<Accumulators> sums) {
            rows = Optional.of(sums);
            finished.countDown();
        }

        @Override
        public void aborted(ScanAbort why) {
            abortReason = Optional.of(why);
            finished.countDown();
        }

        private void check(long deadlineMillis) {
            if (node.isKilled()) {
                return;
            }
            abortReason.ifPresent(why -> {
                boolean allowed = switch (why) {
                    case CANCELLED -> isCancelled();
                    case EXPIRED -> deadlineMillis != Carousel.NO_DEADLINE;
                    case STOPPED -> node.isOver();
                    case DEFECT -> false;
                };
                if (!allowed) {
                    throw new AssertionError("a query was aborted: " + why);
                }
                story.count(why.name());
            });
            rows.ifPresent(this::checkRows);
        }

        private void checkRows(List<Accumulators> sums) {
            Epoch epoch = pin.epoch().epoch();
            for (int way = 0; way < ways.size(); way++) {
                byte[] found = sums.get(way).toBytes();
                for (int key = 0; key < keys.size(); key++) {
                    byte[] right = right(chunks.get(way), keys.get(key), epoch);
                    int from = key * right.length;
                    if (!Arrays.equals(right, 0, right.length, found, from, from + right.length)) {
                        throw new AssertionError("a query of " + chunks.get(way) + " at " + epoch);
                    }
                }
            }
            story.count(epoch.equals(story.model().head()) ? "query at the head" : "query before it");
        }

        private byte[] right(List<ChunkId> ids, int key, Epoch epoch) {
            byte[] sum = new byte[table.rowBytes()];
            for (ChunkId id : ids) {
                StoryQueries.of(table)
                        .addTo(
                                sum,
                                key,
                                story.model().chunk(epoch, id),
                                table.geometry().firstRow(id.index()));
            }
            return sum;
        }
    }
}
