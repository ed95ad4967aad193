package org.morphogen.client.party;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.party.FakeTable.Entry;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.BytesValue;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * A small state with tries: accounts without storage, and two contracts with the same code. One contract has few slots, the
 * other many.
 *
 * @param accounts all accounts by address
 * @param slots the slots of each contract, by the contract's address
 */
public record FakeState(
        FakeSnapshot snapshot,
        Map<Address, AccountLeaf> accounts,
        Map<Address, Map<Bytes32, Bytes32>> slots,
        BytesValue code) {
    private static final int ACCOUNTS = 400;
    private static final int LIMIT = 512;
    private static final int LEVELS = 8;
    private static final int PAGE_BYTES = 2028;

    /** Returns a state that depends only on the seed. */
    public static FakeState of(long seed) {
        return new Builder(new Random(seed), seed).state();
    }

    /** Returns the words in a contract's storage, by slot. */
    public Map<Bytes32, Bytes32> words(Address contract) {
        return Objects.requireNonNull(slots.get(contract));
    }

    /** Returns the contract with few slots. */
    public Address smallContract() {
        return contract(Comparator.comparingInt(Map::size));
    }

    /** Returns the contract with many slots. */
    public Address largeContract() {
        return contract(
                Comparator.comparingInt((Map<Bytes32, Bytes32> of) -> of.size()).reversed());
    }

    private Address contract(Comparator<Map<Bytes32, Bytes32>> order) {
        return slots.entrySet().stream()
                .min(Map.Entry.comparingByValue(order))
                .orElseThrow()
                .getKey();
    }

    private static final class Builder {
        private final Random random;
        private final long seed;
        private final Map<Address, AccountLeaf> accounts = new LinkedHashMap<>();
        private final Map<Address, Map<Bytes32, Bytes32>> slots = new LinkedHashMap<>();
        private final Map<String, List<Entry>> entries = new TreeMap<>();
        private final byte[] code;

        Builder(Random random, long seed) {
            this.random = random;
            this.seed = seed;
            this.code = FakeSnapshot.randomBytes(random, 2 * PAGE_BYTES + 77);
        }

        FakeState state() {
            for (int i = 0; i < ACCOUNTS; i++) {
                accounts.put(
                        FakeSnapshot.randomAddress(random),
                        new AccountLeaf(i, new BigInteger(80, random), AccountLeaf.EMPTY_ROOT, AccountLeaf.NO_CODE));
            }
            addContract(3);
            addContract(300);
            addCode();
            Map<Bytes32, byte[]> leaves = byKey();
            accounts.forEach((address, leaf) -> leaves.put(Bytes32.of(address.secretBytes()), leaf.stored()));
            Bytes32 root = build(TrieId.WORLD, leaves, "account");
            BlockInfo block = new BlockInfo(20_000_000, Keccak256.of(root.bytes()), root);
            List<FakeTable> tables = new ArrayList<>();
            for (String leavesOf : List.of("account", "slot")) {
                tables.add(table(leavesOf + "-branches", new BytesN(560)));
                tables.add(table(leavesOf + "-groups", new BinsN(1024)));
            }
            tables.add(table("code", new BytesN(2048)));
            return new FakeState(
                    FakeSnapshot.of(block, tables, List.of(trie("accounts", "account"), trie("slots", "slot"))),
                    accounts,
                    slots,
                    new BytesValue(code));
        }

        private static Map<Bytes32, byte[]> byKey() {
            return new TreeMap<>((one, other) -> Arrays.compareUnsigned(one.bytes(), other.bytes()));
        }

        private static TrieManifest trie(String name, String leaves) {
            return new TrieManifest(name, leaves, leaves + "-branches", leaves + "-groups", LIMIT, LEVELS);
        }

        private FakeTable table(String name, RowSchema schema) {
            return FakeTable.build(name, schema, 256, 128, entries.getOrDefault(name, List.of()), seed);
        }

        private void addContract(int slotCount) {
            Address address = FakeSnapshot.randomAddress(random);
            Map<Bytes32, Bytes32> words = new LinkedHashMap<>();
            Map<Bytes32, byte[]> leaves = byKey();
            for (int i = 0; i < slotCount; i++) {
                BigInteger word = BigInteger.valueOf(1 + random.nextInt(1 << (1 + i % 30)));
                Bytes32 slot = Bytes32.of(FakeSnapshot.randomBytes(random, Bytes32.LENGTH));
                words.put(slot, Bytes32.parse("%064x".formatted(word)));
                leaves.put(Keccak256.of(slot.bytes()), Rlp.string(significant(word)));
            }
            Bytes32 root = build(TrieId.storageOf(Bytes32.of(address.secretBytes())), leaves, "slot");
            slots.put(address, words);
            accounts.put(address, new AccountLeaf(1, BigInteger.ZERO, root, Keccak256.of(code)));
        }

        private static byte[] significant(BigInteger word) {
            byte[] bytes = word.toByteArray();
            return bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes;
        }

        private void addCode() {
            byte[] hash = Keccak256.of(code).bytes();
            for (int page = 0; page * PAGE_BYTES < code.length; page++) {
                byte[] key = Arrays.copyOf(hash, Bytes32.LENGTH + 1);
                key[Bytes32.LENGTH] = (byte) page;
                byte[] bytes =
                        Arrays.copyOfRange(code, page * PAGE_BYTES, Math.min(code.length, (page + 1) * PAGE_BYTES));
                add("code", key, bytes);
            }
        }

        private Bytes32 build(TrieId trie, Map<Bytes32, byte[]> leaves, String table) {
            TrieBuilder builder = new TrieBuilder(
                    TrieKind.ofEthereum(),
                    trie,
                    LIMIT,
                    (key, piece) -> add(
                            table + (key.shape() == PieceKey.Shape.BRANCH ? "-branches" : "-groups"),
                            key.bytes(),
                            piece));
            leaves.forEach((key, value) -> builder.add(key.bytes(), value));
            return builder.finish().root();
        }

        private void add(String table, byte[] key, byte[] value) {
            entries.computeIfAbsent(table, name -> new ArrayList<>())
                    .add(new Entry(BytesKey.of(key), new BytesValue(value)));
        }
    }
}
