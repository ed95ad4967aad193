package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.generation.HeldGenerations;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.snapshot.ChunkId;

/** A node whose leader has found out that one of its chunks is wrong. */
class WrongChunkTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261224);

    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private Pair pair;
    private ChunkId chunk;

    @BeforeEach
    void start() {
        pair = new Pair(folder, SEED);
        chunk = pair.snapshot()
                .chunkIds()
                .get(random.nextInt(pair.snapshot().chunkIds().size()));
        pair.holdSnapshot();
    }

    @AfterEach
    void stop() {
        pair.close();
    }

    /** The node has written the wrong rows to its disk meanwhile. */
    @Test
    @Tag("slow")
    void comesFromAnotherReplica() {
        flipBit();
        pair.outgrowTheLog(pair.receiverStore());
        assertThat(renew()).isTrue();
        pair.awaitWantsReplica();
        assertThat(pair.status().getMissingChunksList())
                .extracting(missing -> new ChunkId(missing.getTable(), missing.getWay(), missing.getIndex()))
                .containsExactly(chunk);
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        assertIsRightAfterARestartToo();
    }

    @Test
    @Tag("slow")
    void comesFromTheSnapshotWhileTheLogReachesBack() {
        flipBit();
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        assertThat(renew()).isTrue();
        assertIsRightAfterARestartToo();
    }

    private boolean renew() {
        HeldGenerations node = pair.receiver().holder().generations();
        return node.renew(pair.leader().term(), 0, 1, chunk, false);
    }

    private void assertIsRightAfterARestartToo() {
        pair.awaitComplete();
        pair.assertHolds(pair.receiver(), chunk, pair.leader().chain().head());
        pair.stopReceiver();
        pair.startReceiver();
        pair.awaitComplete();
        pair.assertHolds(pair.receiver(), chunk, pair.leader().chain().head());
    }

    private void flipBit() {
        LiveChunk live = pair.receiver()
                .holder()
                .generations()
                .find(1)
                .flatMap(held -> held.chunk(chunk))
                .orElseThrow();
        try (ChunkLease lease = live.lease().orElseThrow()) {
            byte[] rows = new byte[(int) live.bytes()];
            lease.rows().read(0, lease.rows().rows(), rows, 0);
            rows[random.nextInt(rows.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            lease.rows().write(ByteBuffer.wrap(rows), 0);
        }
    }
}
