package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.snapshot.ChunkId;

/** A node with 16 chunks that follows a random chain, in which the first chunk never changes. */
final class FollowingNode implements AutoCloseable {
    static final int WINDOW = 4;

    private static final long SEED = 57;

    final SyntheticSnapshot snapshot;
    private final Chain chain;
    private final Path folder;
    private final EpochSettings settings;
    private Holder holder;

    FollowingNode(Path folder, EpochSettings settings) {
        this.folder = folder;
        this.settings = settings;
        snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), SEED, new TableSpec("t", 256, 1, 8192, 512, true));
        chain = new Chain(snapshot, new SplittableRandom(SEED));
        holder = open(folder, settings);
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            holder.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            holder.awaitComplete(1);
        }
    }

    private static Holder open(Path folder, EpochSettings settings) {
        return new Holder(0, folder.resolve("node"), 64 << 20, UnfinishedDiskFile::open, settings);
    }

    Holder holder() {
        return holder;
    }

    EpochStore store() {
        return holder.generations().find(1).orElseThrow().store().orElseThrow();
    }

    LogFolder log() {
        return new LogFolder(holder.directory().generation(1).path());
    }

    /** Stops the node and starts it, without waiting for its chunks. */
    void reopen() {
        holder.close();
        holder = open(folder, settings);
    }

    void restart() {
        reopen();
        holder.awaitComplete(1);
    }

    /** Applies blocks, and waits until each is merged. A refused block is taken off the chain. */
    void apply(int blocks, int maxRows) {
        for (int block = 0; block < blocks; block++) {
            try {
                store().apply(chain.next(maxRows, id -> id.index() > 0), Set.copyOf(snapshot.chunkIds()));
            } finally {
                chain.rewind(store().epochs().head().epoch());
                chain.keepNewest(2 * WINDOW);
            }
            until(() -> store().stats().segmentsBehind() == 0);
        }
    }

    void undoBlock() {
        chain.rewind(chain.epochs().reversed().get(1));
        store().rewind(chain.head().digest());
    }

    void awaitCheckpoints() {
        until(store()::isCheckpointed);
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(condition);
    }

    void assertExact() {
        assertThat(store().epochs().head().epoch()).isEqualTo(chain.head());
        for (KnownEpoch known : store().epochs().window()) {
            assertThat(known.overflow()).isEqualTo(chain.overflow(known.epoch()));
            for (ChunkId id : snapshot.chunkIds()) {
                assertThat(store().digest(id, known)).contains(chain.digest(known.epoch(), id));
            }
        }
    }

    @Override
    public void close() {
        holder.close();
    }
}
