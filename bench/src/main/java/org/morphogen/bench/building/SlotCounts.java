package org.morphogen.bench.building;

import java.util.List;

/**
 * How many slots the contracts of a made state have. The shares are those of mainnet's 25.1 million contracts with storage in
 * November 2025; within a class, each doubling is as frequent as the next.
 */
public final class SlotCounts {
    /** Contracts with up to {@code most} slots, and more than the class before, by the share of all with storage. */
    private record SizeClass(double share, long most) {}

    private static final List<SizeClass> CLASSES = List.of(
            new SizeClass(0.551, 1),
            new SizeClass(0.296, 5),
            new SizeClass(0.062, 10),
            new SizeClass(0.072, 50),
            new SizeClass(0.0162, 1_000),
            new SizeClass(0.00242, 10_000),
            new SizeClass(0.000491, 100_000),
            new SizeClass(0.0000411, 1_000_000),
            new SizeClass(0.0000042, 10_000_000),
            new SizeClass(0.0000004, 139_000_000));
    /** No contract has more than this share of all slots, as mainnet's largest does. */
    private static final double LARGEST = 0.094;

    private final long contracts;
    private final long most;
    /** Has no common factor with the number of contracts, so that sizes come in a mixed order. */
    private final long step;

    private SlotCounts(long contracts, long most) {
        this.contracts = contracts;
        this.most = most;
        this.step = mixingStep(contracts);
    }

    /** Returns the counts of enough contracts to hold about {@code slots} slots together. */
    public static SlotCounts of(long slots) {
        long most = Math.max(1, (long) (LARGEST * slots));
        long low = 1;
        long high = slots;
        while (low < high) {
            long middle = (low + high) / 2;
            if (new SlotCounts(middle, most).total() < slots) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return new SlotCounts(low, most);
    }

    /** Returns the number of contracts with storage. */
    public long contracts() {
        return contracts;
    }

    /** Returns how many slots a contract has, 0 to {@link #contracts} - 1. */
    public long slots(long contract) {
        return ofRank(contract * step % contracts);
    }

    private long total() {
        // The smallest contracts are alike, so one of many stands for its neighbours.
        long stride = Math.max(1, contracts / 100_000);
        long exact = Math.min(contracts, 10_000);
        long total = 0;
        for (long rank = contracts - exact; rank < contracts; rank++) {
            total += ofRank(rank);
        }
        for (long rank = 0; rank < contracts - exact; rank += stride) {
            total += stride * ofRank(rank);
        }
        return total;
    }

    /** Returns the slots of the contract that has {@code rank} smaller ones. */
    private long ofRank(long rank) {
        double left = (rank + 0.5) / contracts;
        long least = 1;
        for (SizeClass size : CLASSES) {
            if (left < size.share) {
                double slots = least * Math.pow((size.most + 1.0) / least, left / size.share);
                return Math.min(most, (long) slots);
            }
            left -= size.share;
            least = size.most + 1;
        }
        return most;
    }

    private static long mixingStep(long contracts) {
        long step = (long) (contracts * 0.6180339887) | 1;
        while (greatestCommonDivisor(step, contracts) != 1) {
            step += 2;
        }
        return step;
    }

    private static long greatestCommonDivisor(long one, long other) {
        return other == 0 ? one : greatestCommonDivisor(other, one % other);
    }
}
