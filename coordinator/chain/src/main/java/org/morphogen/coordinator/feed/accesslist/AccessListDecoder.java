package org.morphogen.coordinator.feed.accesslist;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountUpdate;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.AccountWrites;

/** Reads what a block changed from the RLP of its block access list (EIP-7928). Used once. */
public final class AccessListDecoder {
    private final List<AccountUpdate> updates = new ArrayList<>();
    private final List<SlotChange> slots = new ArrayList<>();
    private final SortedMap<Bytes32, ContractCode> codes = new TreeMap<>(StorageWords.ORDER);

    private AccessListDecoder() {}

    /** Returns the changes of a block, whose {@code raw} parts must include the list. */
    public static BlockChanges changes(BlockHeader header, RawBlock raw) throws InvalidJsonException {
        AccessListDecoder list = new AccessListDecoder();
        try {
            AccountWrites.forEach(
                    raw.accessList().orElseThrow().toByteArray(),
                    (address, fields) -> list.add(AccountAddress.of(address), AccountWrites.read(fields)));
            return new BlockChanges(
                    header.block(),
                    header.parentHash(),
                    List.of(),
                    list.slots,
                    List.of(),
                    List.copyOf(list.codes.values()),
                    list.updates,
                    raw);
        } catch (RlpException | IllegalArgumentException e) {
            throw new InvalidJsonException("accessList: is not a valid block access list: " + e.getMessage());
        }
    }

    private void add(AccountAddress address, AccountWrites writes) {
        writes.slots()
                .forEach((slot, word) -> slots.add(
                        new SlotChange(address, slot, Optional.of(word).filter(w -> !StorageWords.isZero(w)))));
        Optional<ContractCode> code = writes.code().map(ContractCode::of);
        code.filter(some -> !some.hash().equals(AccountLeaf.NO_CODE)).ifPresent(some -> codes.put(some.hash(), some));
        if (writes.balance().isPresent() || writes.nonce().isPresent() || code.isPresent()) {
            updates.add(new AccountUpdate(address, writes.balance(), writes.nonce(), code.map(ContractCode::hash)));
        }
    }
}
