package org.morphogen.node.memory;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * The memory that a chunk's rows take, with a count of its users.
 *
 * <p>The owner uses the rows until it releases them, and every scan uses them through a {@link ChunkLease}. The memory
 * is freed when the last user has released it. So dropping a chunk neither waits for a scan nor takes memory away from
 * one. Thread-safe.
 */
public final class ChunkMemory {
    private final MemoryBudget budget;
    private final long reservedBytes;
    private final int bank;
    private final ChunkRows rows;
    private final AtomicInteger holders = new AtomicInteger(1);
    /** Runs after the last user has released the rows. Set before the owner releases them. */
    private Runnable afterLastRelease = () -> {};

    private ChunkMemory(MemoryBudget budget, long reservedBytes, int bank, ChunkRows rows) {
        this.budget = budget;
        this.reservedBytes = reservedBytes;
        this.bank = bank;
        this.rows = rows;
    }

    /**
     * Allocates memory for a chunk, with rows of zeros. The caller owns it and must release it. Fails with
     * CAPACITY_LACKING if there is too little memory.
     */
    public static ChunkMemory allocate(int rowBytes, int rows, RowMemory memory) {
        MemoryBudget budget = memory.budget();
        long reserved = memory.reservedBytes(rowBytes, rows);
        int bank = budget.reserve(reserved);
        try {
            return new ChunkMemory(budget, reserved, bank, memory.allocate(rowBytes, rows, bank));
        } catch (RuntimeException | Error e) {
            budget.free(reserved, bank);
            if (e instanceof OutOfMemoryError outOfMemory) {
                throw lacking(reserved, outOfMemory);
            }
            throw e;
        }
    }

    private static MorphogenException lacking(long bytes, OutOfMemoryError outOfMemory) {
        return FailureReason.CAPACITY_LACKING
                .because("memory: the machine cannot allocate " + bytes + " bytes although the setting allows them.")
                .causedBy(outOfMemory);
    }

    /**
     * Returns the chunk's rows. Only the owner may use their content, and only until it releases them; others need a
     * lease. The number of rows and their width can always be read.
     */
    public ChunkRows rows() {
        return rows;
    }

    /** Returns a lease that keeps the rows in memory until it is closed; empty if the rows are already freed. */
    public Optional<ChunkLease> lease() {
        int before = holders.getAndUpdate(n -> n == 0 ? 0 : n + 1);
        return before == 0 ? Optional.empty() : Optional.of(new ChunkLease(rows, bank, this::releaseHold));
    }

    /** Releases the rows for their owner. Call it once. The memory is freed when no scan uses it any more. */
    public void release() {
        releaseHold();
    }

    /**
     * Releases the rows for their owner. The memory is freed when no scan uses it any more; then {@code then} runs, on
     * the thread of the last scan.
     */
    public void release(Runnable then) {
        afterLastRelease = then;
        releaseHold();
    }

    private void releaseHold() {
        if (holders.decrementAndGet() == 0) {
            try {
                rows.free();
            } finally {
                budget.free(reservedBytes, bank);
                afterLastRelease.run();
            }
        }
    }
}
