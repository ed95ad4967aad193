package org.morphogen.coordinator.feed;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;
import org.morphogen.trie.AccountLeaf;

/**
 * Reads what a block changed from the RLP of its block access list (EIP-7928). For each account the list has its address,
 * the written slots, the slots that were only read, and its balances, nonces and codes; each value is a pair of a
 * transaction's index and what the field held after it. Withdrawals and system calls are included. Used once.
 */
final class AccessListDecoder {
    private final List<AccountUpdate> updates = new ArrayList<>();
    private final List<SlotChange> slots = new ArrayList<>();
    private final SortedMap<Bytes32, ContractCode> codes = new TreeMap<>(StorageWords.ORDER);

    private AccessListDecoder() {}

    /** Returns the changes of a block, whose {@code raw} parts must include the list. */
    static BlockChanges changes(BlockHeader header, RawBlock raw) throws InvalidJsonException {
        AccessListDecoder list = new AccessListDecoder();
        try {
            RlpReader all = new RlpReader(raw.accessList().orElseThrow().toByteArray());
            for (RlpReader accounts = all.list(); accounts.hasNext(); ) {
                list.account(accounts.list());
            }
            all.expectEnd();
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
            throw new InvalidJsonException("accessList: is no block access list: " + e.getMessage());
        }
    }

    private void account(RlpReader fields) {
        AccountAddress address = AccountAddress.of(fields.string());
        for (RlpReader written = fields.list(); written.hasNext(); ) {
            RlpReader slot = written.list();
            Bytes32 key = word(slot.string());
            last(slot.list())
                    .map(AccessListDecoder::word)
                    .ifPresent(word -> slots.add(
                            new SlotChange(address, key, Optional.of(word).filter(w -> !StorageWords.isZero(w)))));
        }
        fields.skip();
        Optional<BigInteger> balance = last(fields.list()).map(wei -> unsigned(wei, Bytes32.LENGTH));
        Optional<Long> nonce =
                last(fields.list()).map(count -> unsigned(count, Long.BYTES).longValue());
        Optional<ContractCode> code = last(fields.list()).map(ContractCode::of);
        // A later fork's fields may be changes too.
        fields.expectEnd();
        code.filter(some -> !some.hash().equals(AccountLeaf.NO_CODE)).ifPresent(some -> codes.put(some.hash(), some));
        if (balance.isPresent() || nonce.isPresent() || code.isPresent()) {
            updates.add(new AccountUpdate(address, balance, nonce, code.map(ContractCode::hash)));
        }
    }

    /** Returns the value after the block; empty if no transaction has changed it. */
    private static Optional<byte[]> last(RlpReader changes) {
        @Nullable RlpReader last = null;
        while (changes.hasNext()) {
            last = changes.list();
        }
        if (last == null) {
            return Optional.empty();
        }
        last.skip();
        return Optional.of(last.string());
    }

    private static BigInteger unsigned(byte[] number, int mostBytes) {
        requireAtMost(mostBytes, number);
        return new BigInteger(1, number);
    }

    private static Bytes32 word(byte[] number) {
        requireAtMost(Bytes32.LENGTH, number);
        byte[] word = new byte[Bytes32.LENGTH];
        System.arraycopy(number, 0, word, word.length - number.length, number.length);
        return Bytes32.of(word);
    }

    private static void requireAtMost(int bytes, byte[] number) {
        if (number.length > bytes) {
            throw new RlpException("a number has more than " + bytes + " bytes");
        }
    }
}
