package org.morphogen.node.epoch;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.Epoch;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.snapshot.ChunkId;

/** A series of deltas and rewinds, the same for the same seed in any process, and what a node must know after each. */
final class CrashScript {
    static final int WINDOW = 6;

    private static final int MAX_ROWS = 24;
    private static final int ONE_REWIND_IN = 8;

    private final SyntheticSnapshot snapshot;
    private final SplittableRandom random;
    private final Chain chain;
    private int done;
    private long oldest;

    /** Creates the snapshot in a new folder. */
    CrashScript(Path folder, long seed) {
        this.snapshot = SyntheticSnapshot.make(
                folder,
                seed,
                new TableSpec("narrow", 32, 3, 1280, 256),
                new TableSpec("wide", 1024, 1, 3072, 2048, true));
        this.random = new SplittableRandom(seed);
        this.chain = new Chain(snapshot, random);
        this.oldest = snapshot.base().number();
    }

    /** Small limits, so that log files are often started and deleted. */
    static EpochSettings settings(CrashPointListener watch) {
        return new EpochSettings(WINDOW, 64 << 20, 150 << 10, watch);
    }

    /** A delta, or a rewind to {@code after}. */
    record Move(Optional<Delta> delta, Epoch after) {
        void applyTo(EpochStore store, Set<ChunkId> held) {
            if (delta.isPresent()) {
                store.apply(delta.get(), held);
            } else {
                store.rewind(after.digest());
            }
        }
    }

    SyntheticSnapshot snapshot() {
        return snapshot;
    }

    Chain chain() {
        return chain;
    }

    Set<ChunkId> held() {
        return Set.copyOf(snapshot.chunkIds());
    }

    /** Number of moves so far. */
    int done() {
        return done;
    }

    /** Number of the oldest epoch that must be known. */
    long oldest() {
        return oldest;
    }

    /** Makes moves without applying them to a node. */
    void skipTo(int move) {
        while (done < move) {
            next();
        }
    }

    Move next() {
        done++;
        List<Epoch> earlier = chain.epochs().stream()
                .filter(epoch -> epoch.number() >= oldest
                        && epoch.number() < chain.head().number())
                .toList();
        if (random.nextInt(ONE_REWIND_IN) == 0 && !earlier.isEmpty()) {
            Epoch to = earlier.get(random.nextInt(earlier.size()));
            chain.rewind(to);
            return new Move(Optional.empty(), to);
        }
        Delta delta = chain.next(MAX_ROWS);
        oldest = Math.max(oldest, chain.head().number() - WINDOW + 1);
        // A node may know more epochs than it must, from before a reorganisation.
        chain.keepNewest(2 * WINDOW);
        return new Move(Optional.of(delta), chain.head());
    }
}
