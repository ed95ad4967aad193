package org.morphogen.bench.follow;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.bench.building.ExportWriter;
import org.morphogen.bench.building.MainnetValues;
import org.morphogen.bench.building.SlotCounts;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * A made state whose addresses are known, so that blocks can change it: accounts numbered from 0, of which the first are
 * contracts with storage. The slots of a contract and the lengths of values are distributed as on mainnet, but all
 * contracts have the same code.
 *
 * @param accounts number of accounts, contracts included
 * @param counts how many slots each contract has, numbered from 0
 * @param prepared number of further contracts, the last ones, whose storage has one slot too many for a single group
 */
public record GeneratedState(int accounts, SlotCounts counts, int prepared) {
    private static final int CODE_BYTES = 4000;
    /**
     * What contracts do: they return the balance of the holder that is the first argument, from the mapping at slot 0, and the
     * number of the block at which they run.
     */
    private static final String BALANCE_AND_BLOCK =
            "600435600052" + "6040600020" + "54600052" + "43602052" + "60406000f3";

    private static final ContractCode CODE =
            ContractCode.of(Arrays.copyOf(HexFormat.of().parseHex(BALANCE_AND_BLOCK), CODE_BYTES));
    private static final byte[] NOTHING = new byte[0];
    private static final int SLOTS_OF_A_FULL_GROUP = slotsOfAFullGroup();

    /**
     * Returns a state with {@code accounts} accounts, and about {@code slots} slots beside those of the prepared
     * contracts.
     */
    public static GeneratedState of(int accounts, int slots, int prepared) {
        return new GeneratedState(accounts, SlotCounts.of(Math.max(1, slots)), prepared);
    }

    private static int slotsOfAFullGroup() {
        int slots = 0;
        int weight = Bytes32.LENGTH + value(0).length;
        while (weight <= TrieBuilder.DEFAULT_LIMIT) {
            slots++;
            weight += Bytes32.LENGTH + value(slots).length;
        }
        return slots;
    }

    /** Returns the number of contracts with storage. */
    int contracts() {
        return (int) Math.min(accounts, counts.contracts() + prepared);
    }

    /** Returns how many slots a contract has, numbered from 0. */
    int slots(int contract) {
        return isPrepared(contract) ? SLOTS_OF_A_FULL_GROUP + 1 : (int) counts.slots(contract);
    }

    boolean isPrepared(int contract) {
        return contract >= counts.contracts();
    }

    /** Returns the address of the account with this number, whether the state has the account or not. */
    static AccountAddress address(int account) {
        SplittableRandom random = new SplittableRandom(~(long) account);
        return AccountAddress.of(ByteBuffer.allocate(AccountAddress.LENGTH)
                .putInt(account * 0x9e3779b1)
                .putLong(random.nextLong())
                .putLong(random.nextLong())
                .array());
    }

    /** Returns where a contract keeps the balance of the holder with this number, which is also the number of the slot. */
    static Bytes32 slot(int holder) {
        return Keccak256.of(ByteBuffer.allocate(2 * Bytes32.LENGTH)
                .putInt(Bytes32.LENGTH - Integer.BYTES, holder)
                .array());
    }

    /** Returns the key of a slot in its storage trie. */
    static byte[] slotKey(int slot) {
        return Keccak256.of(slot(slot).bytes()).bytes();
    }

    /** Returns the value of an account of the state. */
    AccountValue account(int account) {
        SplittableRandom random = new SplittableRandom(account);
        return new AccountValue(
                MainnetValues.balance(random),
                MainnetValues.nonce(random),
                account < contracts() ? CODE.hash() : AccountLeaf.NO_CODE);
    }

    /** Returns the code that all contracts have. */
    static ContractCode code() {
        return CODE;
    }

    /** Returns the word of a slot that a contract has. */
    static Bytes32 word(int slot) {
        byte[] digits = MainnetValues.word(new SplittableRandom(slot));
        return Bytes32.of(ByteBuffer.allocate(Bytes32.LENGTH)
                .put(Bytes32.LENGTH - digits.length, digits)
                .array());
    }

    /** Returns that word as a leaf has it. */
    static byte[] value(int slot) {
        return Rlp.number(word(slot).bytes());
    }

    /** The storage that all contracts with one number of slots have: the slots in the order of their hashes, and the root. */
    private record Storage(HashOrder order, Bytes32 root) {
        static Storage of(int slots, SlotKeys keys) {
            HashOrder order = new HashOrder(slots, keys::get);
            return new Storage(order, storageRoot(order, slots));
        }
    }

    /** Writes the state as geth exports it, with code and these further accounts, and closes the stream. */
    public void write(OutputStream out, List<RealAccount> real) throws IOException {
        List<RealAccount> sorted = real.stream()
                .sorted(Comparator.comparing(RealAccount::key, Arrays::compareUnsigned))
                .toList();
        try (out) {
            ExportWriter export = new ExportWriter(out);
            SlotKeys keys = new SlotKeys(
                    IntStream.range(0, contracts()).map(this::slots).max().orElse(0));
            Map<Integer, Storage> storages = new HashMap<>();
            HashOrder all =
                    new HashOrder(accounts, account -> address(account).hash().bytes());
            Interleaved leaves = new Interleaved(
                    sorted,
                    one -> export.write('a', one.key(), NOTHING, one.leaf().stored()));
            for (int i = 0; i < accounts; i++) {
                int account = all.at(i);
                AccountValue value = account(account);
                AccountLeaf leaf = new AccountLeaf(
                        value.nonce(),
                        value.balance(),
                        account < contracts()
                                ? storages.computeIfAbsent(slots(account), count -> Storage.of(count, keys))
                                        .root()
                                : AccountLeaf.EMPTY_ROOT,
                        value.codeHash());
                export.write('a', leaves.before(all.hash(account)), NOTHING, leaf.stored());
            }
            leaves.finish();
            Interleaved words = new Interleaved(sorted, one -> {
                byte[] owner = one.key();
                for (Map.Entry<byte[], byte[]> slot : one.leaves()) {
                    export.write('o', owner, slot.getKey(), slot.getValue());
                }
            });
            HashOrder owners = new HashOrder(
                    contracts(), account -> address(account).hash().bytes());
            for (int i = 0; i < contracts(); i++) {
                byte[] contract = words.before(owners.hash(owners.at(i)));
                int slots = slots(owners.at(i));
                HashOrder order = storages.computeIfAbsent(slots, count -> Storage.of(count, keys))
                        .order();
                for (int j = 0; j < slots; j++) {
                    export.write('o', contract, order.hash(order.at(j)), value(order.at(j)));
                }
            }
            words.finish();
            SortedMap<byte[], byte[]> codes = new TreeMap<>(Arrays::compareUnsigned);
            Stream.concat(Stream.of(CODE), real.stream().map(RealAccount::code))
                    .filter(code -> code.bytes().length > 0)
                    .forEach(code -> codes.put(code.hash().bytes(), code.bytes()));
            for (Map.Entry<byte[], byte[]> code : codes.entrySet()) {
                export.write('c', code.getKey(), NOTHING, code.getValue());
            }
            export.flush();
        }
    }

    /** Writes real accounts between the made ones, in the order of their keys. */
    private static final class Interleaved {
        private final Deque<RealAccount> left;
        private final Writer writer;
        private byte[] nextKey;

        interface Writer {
            void write(RealAccount account) throws IOException;
        }

        Interleaved(List<RealAccount> sorted, Writer writer) {
            this.left = new ArrayDeque<>(sorted);
            this.writer = writer;
            this.nextKey = left.isEmpty() ? NOTHING : left.getFirst().key();
        }

        /** Writes those that come before a key, and returns it. */
        byte[] before(byte[] key) throws IOException {
            while (!left.isEmpty() && Arrays.compareUnsigned(nextKey, key) < 0) {
                writer.write(left.removeFirst());
                nextKey = left.isEmpty() ? NOTHING : left.getFirst().key();
            }
            return key;
        }

        void finish() throws IOException {
            while (!left.isEmpty()) {
                writer.write(left.removeFirst());
            }
        }
    }

    private static Bytes32 storageRoot(HashOrder order, int slots) {
        TrieBuilder trie =
                new TrieBuilder(TrieKind.ofEthereum(), TrieId.WORLD, TrieBuilder.DEFAULT_LIMIT, (key, piece) -> {});
        for (int i = 0; i < slots; i++) {
            trie.add(order.hash(order.at(i)), value(order.at(i)));
        }
        return trie.finish().root();
    }
}
