package org.morphogen.coordinator.feed.block;

import java.util.Comparator;
import java.util.List;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountUpdate;
import org.morphogen.coordinator.feed.account.BalanceCredit;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * A block of the chain, and which accounts and storage slots it changed. None occurs twice: an account is in one of
 * {@code accounts}, {@code credits} and {@code updates}. An account of which only the storage changed may be missing in
 * {@code accounts}.
 *
 * @param parentHash hash of the parent block
 * @param accounts changed accounts whose new value is known, ordered by address
 * @param slots changed storage slots, ordered by address, then slot; empty for {@code ChangeScope.ACCOUNTS}
 * @param credits accounts of which only an increase of the balance is known, ordered by address
 * @param codes code that changed accounts have after the block, ordered by hash; may leave out what they had before;
 *     empty for {@code ChangeScope.ACCOUNTS}
 * @param updates accounts of which only the changed fields are known, ordered by address; from an access list
 */
public record BlockChanges(
        BlockInfo block,
        Bytes32 parentHash,
        List<AccountChange> accounts,
        List<SlotChange> slots,
        List<BalanceCredit> credits,
        List<ContractCode> codes,
        List<AccountUpdate> updates,
        RawBlock raw) {
    public BlockChanges {
        updates = List.copyOf(updates);
        checkOrder("updates", updates, Comparator.comparing(AccountUpdate::address));
        accounts = List.copyOf(accounts);
        slots = List.copyOf(slots);
        credits = List.copyOf(credits);
        codes = List.copyOf(codes);
        checkOrder("accounts", accounts, Comparator.comparing(AccountChange::address));
        checkOrder("slots", slots, Comparator.comparing(slot -> new SlotKey(slot.address(), slot.slot())));
        checkOrder("credits", credits, Comparator.comparing(BalanceCredit::address));
        checkOrder("codes", codes, Comparator.comparing(ContractCode::hash, StorageWords.ORDER));
    }

    /** Creates the changes of a traced block. */
    public BlockChanges(
            BlockInfo block,
            Bytes32 parentHash,
            List<AccountChange> accounts,
            List<SlotChange> slots,
            List<BalanceCredit> credits,
            List<ContractCode> codes) {
        this(block, parentHash, accounts, slots, credits, codes, List.of(), RawBlock.NONE);
    }

    /** Creates the changes of a traced block that brings no new code. */
    public BlockChanges(
            BlockInfo block,
            Bytes32 parentHash,
            List<AccountChange> accounts,
            List<SlotChange> slots,
            List<BalanceCredit> credits) {
        this(block, parentHash, accounts, slots, credits, List.of());
    }

    public BlockChanges with(RawBlock parts) {
        return new BlockChanges(block, parentHash, accounts, slots, credits, codes, updates, parts);
    }

    /** Whether {@code parent} is the parent of this block. */
    public boolean isChildOf(BlockInfo parent) {
        return parentHash.equals(parent.hash()) && block.number() == parent.number() + 1;
    }

    private static <T> void checkOrder(String name, List<T> list, Comparator<T> order) {
        for (int i = 1; i < list.size(); i++) {
            if (order.compare(list.get(i - 1), list.get(i)) >= 0) {
                throw new IllegalArgumentException(name + ": must be sorted and free of duplicates");
            }
        }
    }
}
