package org.morphogen.bench.building;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * A made state of any size, in which accounts, slots a contract, values and code are distributed as on Ethereum's mainnet. The
 * same seed gives the same state. Nothing is kept in memory: the slots of a contract are made twice, once for the storage
 * root that its account names.
 */
public final class MainnetLikeState {
    /** Mainnet's accounts in June 2026. */
    public static final long MAINNET_ACCOUNTS = 395_142_821;
    /** Mainnet's storage slots then. */
    public static final long MAINNET_SLOTS = 1_592_302_169;
    /** Mainnet's different codes then. */
    public static final long MAINNET_CODES = 2_444_221;

    private static final double CODE_SHARE = 0.166;
    private static final int LEAST_CODE = 180;
    private static final int MAX_CODE = 24_576;
    /** Makes the seeds of accounts and contracts differ. */
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private final long seed;
    private final long accounts;
    private final Bytes32[] codeHashes;
    private final SlotCounts slots;
    private final TrieKind kind = TrieKind.ofEthereum();

    /** Describes a state with some {@code leaves} accounts and slots together, at least 1000. */
    public MainnetLikeState(long leaves, long seed) {
        double share = (double) leaves / (MAINNET_ACCOUNTS + MAINNET_SLOTS);
        this.seed = seed;
        this.accounts = Math.round(share * MAINNET_ACCOUNTS);
        this.slots = SlotCounts.of(Math.round(share * MAINNET_SLOTS));
        this.codeHashes = new Bytes32[(int) Math.max(1, Math.round(share * MAINNET_CODES))];
        Arrays.setAll(codeHashes, number -> Keccak256.of(code(number)));
    }

    /** Writes the state as geth exports it, with code. */
    public void write(OutputStream out) throws IOException {
        ExportWriter export = new ExportWriter(out);
        SortedKeys keys = new SortedKeys(accounts, seed);
        for (long account = 0; account < accounts; account++) {
            export.write('a', keys.next(), new byte[0], account(account).stored());
        }
        keys = new SortedKeys(accounts, seed);
        for (long account = 0; account < accounts; account++) {
            byte[] key = keys.next();
            forEachSlot(account, (slot, value) -> export.write('o', key, slot, value));
        }
        for (int number : codesByHash()) {
            export.write('c', codeHashes[number].bytes(), new byte[0], code(number));
        }
        export.flush();
    }

    private interface SlotAction {
        void accept(byte[] key, byte[] value) throws IOException;
    }

    private AccountLeaf account(long account) throws IOException {
        SplittableRandom random = new SplittableRandom(seed ^ SPREAD * (account + 1));
        long nonce = MainnetValues.nonce(random);
        BigInteger balance = MainnetValues.balance(random);
        boolean hasCode = contract(account) >= 0 || random.nextDouble() < CODE_SHARE / 2;
        return new AccountLeaf(
                nonce,
                balance,
                storageRoot(account),
                hasCode ? codeHashes[(int) (account % codeHashes.length)] : AccountLeaf.NO_CODE);
    }

    /** Returns the number of the contract with storage that an account is, or -1. */
    private long contract(long account) {
        long before = account * slots.contracts() / accounts;
        long after = (account + 1) * slots.contracts() / accounts;
        return after > before ? before : -1;
    }

    private Bytes32 storageRoot(long account) throws IOException {
        if (contract(account) < 0) {
            return AccountLeaf.EMPTY_ROOT;
        }
        TrieBuilder trie = new TrieBuilder(kind, TrieId.WORLD, TrieBuilder.DEFAULT_LIMIT, (key, piece) -> {});
        forEachSlot(account, trie::add);
        return trie.finish().root();
    }

    private void forEachSlot(long account, SlotAction action) throws IOException {
        long contract = contract(account);
        long count = contract < 0 ? 0 : slots.slots(contract);
        SortedKeys keys = new SortedKeys(count, seed + SPREAD * (contract + 1));
        SplittableRandom random = new SplittableRandom(seed - SPREAD * (contract + 1));
        for (long slot = 0; slot < count; slot++) {
            action.accept(keys.next(), Rlp.string(MainnetValues.word(random)));
        }
    }

    private byte[] code(long number) {
        SplittableRandom random = new SplittableRandom(~seed ^ SPREAD * number);
        double length = LEAST_CODE * Math.pow((double) MAX_CODE / LEAST_CODE, random.nextDouble());
        byte[] code = new byte[(int) length];
        random.nextBytes(code);
        return code;
    }

    private int[] codesByHash() {
        return IntStream.range(0, codeHashes.length)
                .boxed()
                .sorted(Comparator.comparing(number -> codeHashes[number].bytes(), Arrays::compareUnsigned))
                .mapToInt(Integer::intValue)
                .toArray();
    }
}
