package org.morphogen.trie;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;

/**
 * What a block wrote to one account, as its block access list (EIP-7928) has it. Withdrawals and system calls are included.
 * Nobody may modify the arrays.
 *
 * @param slots the words after the block, by slot; not hashed
 * @param balance empty, like nonce and code, if no transaction has changed it
 */
public record AccountWrites(
        SequencedMap<Bytes32, Bytes32> slots,
        Optional<BigInteger> balance,
        Optional<Long> nonce,
        Optional<byte[]> code) {
    /** Hands on each account's address, and a reader of the rest of its entry. Fails with RlpException. */
    public static void forEach(byte[] accessList, BiConsumer<byte[], RlpReader> account) {
        RlpReader all = new RlpReader(accessList);
        for (RlpReader accounts = all.list(); accounts.hasNext(); ) {
            RlpReader fields = accounts.list();
            account.accept(fields.string(), fields);
        }
        all.expectEnd();
    }

    /**
     * Reads the rest of an entry: the written slots, the slots that were only read, balances, nonces and codes. Each value is a
     * pair of a transaction's index and what the field held after it. Fails with RlpException.
     */
    public static AccountWrites read(RlpReader fields) {
        SequencedMap<Bytes32, Bytes32> slots = new LinkedHashMap<>();
        for (RlpReader written = fields.list(); written.hasNext(); ) {
            RlpReader slot = written.list();
            Bytes32 key = word(slot.string());
            last(slot.list()).ifPresent(value -> slots.put(key, word(value)));
        }
        fields.skip();
        Optional<BigInteger> balance = last(fields.list()).map(wei -> unsigned(wei, Bytes32.LENGTH));
        Optional<Long> nonce =
                last(fields.list()).map(count -> unsigned(count, Long.BYTES).longValue());
        Optional<byte[]> code = last(fields.list());
        // A later fork's fields may be changes too.
        fields.expectEnd();
        return new AccountWrites(slots, balance, nonce, code);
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

    private static BigInteger unsigned(byte[] number, int maxBytes) {
        requireAtMost(maxBytes, number);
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

    /** Omits everything: a client reads only the entries of accounts that it watches. */
    @Override
    public String toString() {
        return "AccountWrites[hidden]";
    }
}
