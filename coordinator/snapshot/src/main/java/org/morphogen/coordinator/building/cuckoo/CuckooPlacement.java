package org.morphogen.coordinator.building.cuckoo;

import java.util.Arrays;
import java.util.Optional;
import org.morphogen.coordinator.building.workers.BuildWorkers;

/**
 * Assigns every key to one of its three candidate rows, and at most one key to a row, by local search with labels (M.
 * Khosla, "Balls into Bins Made Faster", ESA 2013). A row's label is a lower bound for the number of keys that must
 * move to free that row. A key takes the candidate row with the lowest label, in case of a tie the one in the lowest
 * way. The key that was in that row then searches again.
 *
 * <p>Many keys search at once, in rounds. All keys of a round choose by the labels from before the round. If several
 * choose the same row, the first one takes it and the others search again. A round consists of the keys left from the
 * previous one, in their order, and then new keys in ascending order, {@value UnplacedKeys#MAX_KEYS} in total. This is
 * faster than one key after another, because many rows are requested from memory at a time and threads can share a
 * round. The result depends on the candidate rows alone, not on the number of threads.
 *
 * <p>A label read before a round is still a lower bound after it, because labels only increase. Each time a key takes a
 * row, the row's label increases, and a label over {@link #MAX_LABEL} ends the search as failed; so the search always
 * ends, after at most {@code rows * MAX_LABEL} such steps. Needs 5 bytes for each row and 1 MiB, besides the candidate
 * rows. Not thread-safe.
 */
public final class CuckooPlacement {
    /**
     * The greatest label that a row may have; if a key needs a greater one, the placement fails. Successful placements
     * at load 0.915 needed labels up to 13, measured with 128 to 3.7 million rows in each way.
     */
    static final int MAX_LABEL = 40;

    private static final int MIN_PARALLEL_KEYS = 1 << 12;

    private final CandidateRows candidates;
    private final int[][] occupants;
    private final byte[][] labels;
    private final UnplacedKeys unplaced = new UnplacedKeys();

    private CuckooPlacement(CandidateRows candidates) {
        this.candidates = candidates;
        this.occupants = new int[CandidateRows.WAYS][candidates.rowsPerWay()];
        this.labels = new byte[CandidateRows.WAYS][candidates.rowsPerWay()];
        for (int[] way : occupants) {
            Arrays.fill(way, CuckooTable.EMPTY);
        }
    }

    /**
     * Finds a row for every key. If two keys have the same candidate rows, {@code watcher} decides whether they are the
     * same key; a duplicate is left out of the table.
     *
     * @return the filled table; empty if some key found no row
     */
    public static Optional<CuckooTable> place(CandidateRows candidates, Watcher watcher, BuildWorkers workers) {
        CuckooPlacement placement = new CuckooPlacement(candidates);
        int next = 0;
        do {
            next = placement.unplaced.fill(next, candidates.keys());
            if (!placement.round(watcher, workers)) {
                return Optional.empty();
            }
            watcher.placed(next - placement.unplaced.size());
        } while (next < candidates.keys() || placement.unplaced.size() > 0);
        return Optional.of(new CuckooTable(placement.occupants));
    }

    /** Returns how many bytes of heap it takes to place this many keys, including their candidate rows. */
    public static long heapBytes(long keys, long rowsPerWay) {
        return CandidateRows.WAYS * (Integer.BYTES * keys + (Integer.BYTES + Byte.BYTES) * rowsPerWay)
                + UnplacedKeys.BYTES;
    }

    /**
     * Runs one round of the search, in which each unplaced key tries to take a row. Returns false if some key cannot be
     * placed at all.
     */
    private boolean round(Watcher watcher, BuildWorkers workers) {
        int size = unplaced.size();
        workers.share(size, MIN_PARALLEL_KEYS, (part, parts) -> {
            int from = (int) BuildWorkers.start(size, part, parts);
            int to = (int) BuildWorkers.start(size, part + 1, parts);
            choose(from, to);
            markPossibleDuplicates(Math.max(from, unplaced.firstNew()), to);
        });
        for (int entry = unplaced.firstNew(); entry < size; entry++) {
            if (unplaced.isPossibleDuplicate(entry) && isAlreadyPlaced(unplaced.key(entry), watcher)) {
                unplaced.drop(entry);
            }
        }
        workers.share(
                size,
                MIN_PARALLEL_KEYS,
                (part, parts) -> takeRows(
                        BuildWorkers.start(candidates.rowsPerWay(), part, parts),
                        BuildWorkers.start(candidates.rowsPerWay(), part + 1, parts)));
        for (int entry = 0; entry < size; entry++) {
            if (unplaced.hasLost(entry)) {
                dropIfDuplicate(entry, watcher);
            }
            if (unplaced.nextLabel(entry) > MAX_LABEL) {
                return false;
            }
        }
        unplaced.endRound();
        return true;
    }

    /**
     * Chooses a row for each unplaced key with an index from {@code from} to {@code to}. Several threads do this at
     * once for different keys, so it writes to these entries only.
     */
    private void choose(int from, int to) {
        int[] rows0 = candidates.ofWay(0);
        int[] rows1 = candidates.ofWay(1);
        int[] rows2 = candidates.ofWay(2);
        byte[] labels0 = labels[0];
        byte[] labels1 = labels[1];
        byte[] labels2 = labels[2];
        for (int entry = from; entry < to; entry++) {
            int key = unplaced.key(entry);
            int way = 0;
            int row = rows0[key];
            int least = labels0[row];
            int label1 = labels1[rows1[key]];
            int label2 = labels2[rows2[key]];
            int second = Math.min(label1, label2);
            // Keeps the branches below so short that the JVM compiles them to conditional moves. After a mispredicted
            // branch, the processor would have to wait for memory.
            if (label1 < least) {
                second = Math.min(least, label2);
                way = 1;
                row = rows1[key];
                least = label1;
            }
            if (label2 < least) {
                second = least;
                way = 2;
                row = rows2[key];
                least = label2;
            }
            unplaced.setChoice(entry, way, row, least, second + 1);
        }
    }

    private void markPossibleDuplicates(int from, int to) {
        int[] rows0 = candidates.ofWay(0);
        int[] rows1 = candidates.ofWay(1);
        int[] rows2 = candidates.ofWay(2);
        for (int entry = from; entry < to; entry++) {
            int key = unplaced.key(entry);
            int row0 = rows0[key];
            int row1 = rows1[key];
            int in0 = occupants[0][row0];
            int in1 = occupants[1][row1];
            int in2 = occupants[2][rows2[key]];
            // A key that is in a candidate row of this key has that candidate too. If they also share a second
            // candidate, they may be the same key.
            unplaced.setPossibleDuplicate(
                    entry,
                    (in0 != CuckooTable.EMPTY && rows1[in0] == row1)
                            || (in1 != CuckooTable.EMPTY && rows0[in1] == row0)
                            || (in2 != CuckooTable.EMPTY && rows0[in2] == row0));
        }
    }

    /** Gives each row from {@code from} to {@code to}, in every way, to the first unplaced key that has chosen it. */
    private void takeRows(long from, long to) {
        for (int entry = 0; entry < unplaced.size(); entry++) {
            int row = unplaced.row(entry);
            if (row < from || row >= to) {
                continue;
            }
            int way = unplaced.way(entry);
            if (labels[way][row] != unplaced.label(entry)) {
                unplaced.setDisplaced(entry, unplaced.key(entry));
            } else {
                unplaced.setDisplaced(entry, occupants[way][row]);
                labels[way][row] = (byte) unplaced.nextLabel(entry);
                occupants[way][row] = unplaced.key(entry);
            }
        }
    }

    private boolean isAlreadyPlaced(int key, Watcher watcher) {
        for (int way = 0; way < CandidateRows.WAYS; way++) {
            int earlier = occupants[way][candidates.row(way, key)];
            if (haveSameCandidates(earlier, key) && watcher.isSameKey(earlier, key)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Leaves a key out of the table if it lost its row to another copy of itself. Two copies that search in the same
     * round do not find each other among the placed keys, but they choose the same row in every round until one of them
     * takes it.
     */
    private void dropIfDuplicate(int entry, Watcher watcher) {
        int loser = unplaced.key(entry);
        int winner = occupants[unplaced.way(entry)][unplaced.row(entry)];
        if (haveSameCandidates(winner, loser) && watcher.isSameKey(Math.min(winner, loser), Math.max(winner, loser))) {
            occupants[unplaced.way(entry)][unplaced.row(entry)] = Math.min(winner, loser);
            unplaced.drop(entry);
        }
    }

    private boolean haveSameCandidates(int one, int other) {
        return one != CuckooTable.EMPTY && candidates.same(one, other);
    }

    /**
     * Decides whether two keys are the same, and receives the progress of a placement. All calls come from the thread
     * that called {@link CuckooPlacement#place}.
     */
    public interface Watcher {
        /**
         * Whether two keys, which have the same candidate rows, are the same key. If so, {@code later} is left out of
         * the table.
         */
        boolean isSameKey(int earlier, int later);

        /** Reports how many keys have a row so far; called from time to time. */
        void placed(int keys);
    }
}
