package org.morphogen.node.memory;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.numa.MemoryBanks;
import org.morphogen.settings.ByteSize;

/**
 * Limits the memory that chunks take, and chooses a memory bank for each chunk: of the banks with enough room, the one
 * whose chunks take the least memory for each of its cores. Thread-safe.
 */
public final class MemoryBudget {
    private static final int NONE = -1;

    private final long limitBytes;
    private final MemoryBanks banks;
    private final List<Long> bankLimitBytes;
    private final long[] usedOfBank;
    private long usedBytes;

    /** Creates a budget for chunks on a machine with a single memory bank. */
    public MemoryBudget(long limitBytes) {
        this(limitBytes, MemoryBanks.ONE);
    }

    /** Creates a budget for chunks in several memory banks; each bank alone may provide all of the memory. */
    public MemoryBudget(long limitBytes, MemoryBanks banks) {
        this(limitBytes, banks, Collections.nCopies(banks.count(), limitBytes));
    }

    /**
     * Creates a budget for chunks with a limit for each memory bank.
     *
     * @param limitBytes limit for all banks together; the sum of the banks' limits counts if it is less
     * @param bankLimitBytes limit of each bank
     */
    public MemoryBudget(long limitBytes, MemoryBanks banks, List<Long> bankLimitBytes) {
        if (bankLimitBytes.size() != banks.count()) {
            throw new IllegalArgumentException(
                    "bankLimitBytes: " + bankLimitBytes.size() + " for " + banks.count() + " banks");
        }
        this.limitBytes = Math.min(limitBytes, sum(bankLimitBytes));
        this.bankLimitBytes = List.copyOf(bankLimitBytes);
        this.banks = banks;
        this.usedOfBank = new long[banks.count()];
    }

    private static long sum(List<Long> limits) {
        long sum = 0;
        for (long limit : limits) {
            sum = limit > Long.MAX_VALUE - sum ? Long.MAX_VALUE : sum + limit;
        }
        return sum;
    }

    /** Returns the memory banks that chunks can lie in. */
    public MemoryBanks banks() {
        return banks;
    }

    /** Returns the maximum number of bytes that chunks may take. */
    public long limitBytes() {
        return limitBytes;
    }

    /** Returns how many bytes chunks take now, including dropped chunks that are still being scanned. */
    public synchronized long usedBytes() {
        return usedBytes;
    }

    /**
     * Reserves memory for a chunk and returns the memory bank to take it from. Fails with CAPACITY_LACKING, and then
     * reserves nothing, if that would exceed the limit or no bank has room for all of it.
     */
    synchronized int reserve(long bytes) {
        if (usedBytes + bytes > limitBytes) {
            throw lacking(usedBytes + bytes, limitBytes);
        }
        int bank = leastUsed(bytes);
        usedBytes += bytes;
        usedOfBank[bank] += bytes;
        return bank;
    }

    /**
     * Fails with CAPACITY_LACKING if chunks of these sizes do not fit into memory together, each in a single memory
     * bank.
     */
    public void requireRoomFor(List<Long> chunkBytes) {
        long needed = chunkBytes.stream().mapToLong(Long::longValue).sum();
        if (needed > limitBytes) {
            throw lacking(needed, limitBytes);
        }
        long[] room = bankLimitBytes.stream().mapToLong(Long::longValue).toArray();
        for (long chunk : chunkBytes.stream().sorted(Comparator.reverseOrder()).toList()) {
            int roomiest = 0;
            for (int bank = 1; bank < room.length; bank++) {
                roomiest = room[bank] > room[roomiest] ? bank : roomiest;
            }
            if (room[roomiest] < chunk) {
                throw noBankHasRoom(chunk, room[roomiest]);
            }
            room[roomiest] -= chunk;
        }
    }

    /** Returns the least used memory bank among those with room for {@code bytes}. */
    private int leastUsed(long bytes) {
        int least = NONE;
        long maxRoom = 0;
        for (int bank = 0; bank < usedOfBank.length; bank++) {
            long room = bankLimitBytes.get(bank) - usedOfBank[bank];
            if (bytes <= room && (least == NONE || load(bank) < load(least))) {
                least = bank;
            }
            maxRoom = Math.max(maxRoom, room);
        }
        if (least == NONE) {
            throw noBankHasRoom(bytes, maxRoom);
        }
        return least;
    }

    private double load(int bank) {
        return (double) usedOfBank[bank] / banks.weight(bank);
    }

    synchronized void free(long bytes, int bank) {
        usedBytes -= bytes;
        usedOfBank[bank] -= bytes;
    }

    private static MorphogenException noBankHasRoom(long neededBytes, long roomBytes) {
        return FailureReason.CAPACITY_LACKING
                .because("memory: " + new ByteSize(neededBytes) + " (" + neededBytes
                        + " bytes) are needed in one bank, and no bank of this node has more than "
                        + new ByteSize(roomBytes) + " (" + roomBytes + " bytes) left.")
                .with("neededBytes", Long.toString(neededBytes))
                .with("roomBytes", Long.toString(roomBytes));
    }

    /**
     * Creates the exception CAPACITY_LACKING for chunks that need more memory than the node's limit. It states
     * {@code neededBytes} and {@code limitBytes}.
     */
    public static MorphogenException lacking(long neededBytes, long limitBytes) {
        return FailureReason.CAPACITY_LACKING
                .because("memory: " + new ByteSize(neededBytes) + " (" + neededBytes
                        + " bytes) are needed, this node has " + new ByteSize(limitBytes) + " (" + limitBytes
                        + " bytes).")
                .with("neededBytes", Long.toString(neededBytes))
                .with("limitBytes", Long.toString(limitBytes));
    }
}
