package org.morphogen.coordinator.feed.trace;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.account.StorageWords;

/**
 * Lists the storage slots that a block's system calls may write. System calls go to protocol contracts, and every block
 * makes them outside its transactions, so no trace contains these slots. If a chain lacks one of the contracts, its
 * slots are zero before and after the block.
 *
 * <table>
 *   <caption>What is written</caption>
 *   <tr><td>EIP-4788, beacon roots</td><td>timestamp % 8191: the timestamp; 8191 after that: the root</td></tr>
 *   <tr><td>EIP-2935, block hashes</td><td>(number - 1) % 8191: the parent's hash</td></tr>
 *   <tr><td>EIP-7002, EIP-7251, EIP-8282, queues of requests</td><td>0 to 3: excess, count, head, tail</td></tr>
 * </table>
 */
final class SystemCallSlots {
    private static final AccountAddress BEACON_ROOTS = address("000f3df6d732807ef1319fb7b8bb8522d0beac02");
    private static final AccountAddress BLOCK_HASHES = address("0000f90827f1c53a10cb7a02335b175320002935");
    /**
     * Contracts with queues of requests to Ethereum's consensus layer: withdrawals, consolidations, builder deposits
     * and builder exits.
     */
    private static final List<AccountAddress> QUEUES = List.of(
            address("00000961ef480eb55e80d19ad83579a64c007002"),
            address("0000bbddc7ce488642fb579f8b00f3a590007251"),
            address("0000bff46984e3725691fa540a8c7589300d8282"),
            address("000064d678505ad48f8ccb093bc65613800e8282"));

    private static final int QUEUE_SLOTS = 4;
    /**
     * Length of the ring buffers in which contracts keep past beacon roots, their timestamps, and past block hashes.
     */
    private static final int RING_SLOTS = 8191;

    private SystemCallSlots() {}

    /**
     * Returns the storage slots that the system calls of one block may write, without duplicates.
     *
     * @param number the block's number, at least 1: a genesis block has no system calls
     * @param timestamp the block's timestamp, in seconds
     */
    static List<SlotKey> of(long number, long timestamp) {
        List<SlotKey> slots = new ArrayList<>();
        slots.add(slot(BEACON_ROOTS, timestamp % RING_SLOTS));
        slots.add(slot(BEACON_ROOTS, timestamp % RING_SLOTS + RING_SLOTS));
        slots.add(slot(BLOCK_HASHES, (number - 1) % RING_SLOTS));
        for (AccountAddress queue : QUEUES) {
            IntStream.range(0, QUEUE_SLOTS).forEach(n -> slots.add(slot(queue, n)));
        }
        return slots;
    }

    private static SlotKey slot(AccountAddress address, long number) {
        return new SlotKey(address, StorageWords.of(number));
    }

    private static AccountAddress address(String digits) {
        return AccountAddress.of(HexFormat.of().parseHex(digits));
    }
}
