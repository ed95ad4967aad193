package org.morphogen.client.party;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Bytes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.party.FakeTable.Entry;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.BytesValue;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowValue;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.Nibbles;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * A small state with tries: accounts without storage, and contracts with the same code. These have one slot, few or many; and
 * a stranger has crowded the keys of one contract and of its slots, so that branches above them stand in the overflow.
 *
 * @param chain the snapshot's epoch, and one with the same state root and with the overflow, which proofs need
 * @param accounts all accounts by address
 * @param slots the slots of each contract, by the contract's address
 */
public record FakeState(
        FakeChain chain,
        Map<Address, AccountLeaf> accounts,
        Map<Address, Map<Bytes32, Bytes32>> slots,
        BytesValue code) {
    private static final int ACCOUNTS = 400;
    private static final int LIMIT = 512;
    private static final int LEVELS = 8;
    private static final int PAGE_BYTES = 2028;
    private static final int DEEP_SLOTS = 2;
    private static final int FEW_SLOTS = 3;
    private static final int MANY_SLOTS = 300;

    /** Returns a state that depends only on the seed. */
    public static FakeState of(long seed) {
        return of(seed, 2 * PAGE_BYTES + 77);
    }

    /** Returns such a state whose contracts have code of this length. */
    public static FakeState of(long seed, int codeBytes) {
        return new Builder(new Random(seed), seed, codeBytes).state();
    }

    /**
     * Returns such a state in which a stranger has found keys with the tags of others: a branch stands under the key of the top
     * of the small contract's storage, and a further page under each of the code's keys.
     */
    public static FakeState withCollidingTags(long seed) {
        Builder builder = new Builder(new Random(seed), seed, 2 * PAGE_BYTES + 77);
        builder.collides = true;
        return builder.state();
    }

    /** Returns such a state with one more contract, which has these words in its storage. */
    public static FakeState withContract(long seed, Address contract, Map<Bytes32, Bytes32> words) {
        Builder builder = new Builder(new Random(seed), seed, 2 * PAGE_BYTES + 77);
        builder.addContract(contract, words);
        return builder.state();
    }

    /** Returns the words in a contract's storage, by slot. */
    public Map<Bytes32, Bytes32> words(Address contract) {
        return Objects.requireNonNull(slots.get(contract));
    }

    /** Returns the tables. */
    public FakeSnapshot snapshot() {
        return chain.head().snapshot();
    }

    /** Returns the contract whose trie is a single leaf. */
    public Address oneSlotContract() {
        return contractWith(1);
    }

    /** Returns the contract with few slots. */
    public Address smallContract() {
        return contractWith(FEW_SLOTS);
    }

    /** Returns the contract with many slots. */
    public Address largeContract() {
        return contractWith(MANY_SLOTS);
    }

    /** Returns the contract that lies below branches in the overflow, as all its slots do. */
    public Address deepContract() {
        return contractWith(DEEP_SLOTS);
    }

    /** Returns a slot of a contract that is not empty. */
    public Bytes32 slotOf(Address contract) {
        return words(contract).keySet().iterator().next();
    }

    private Address contractWith(int slotCount) {
        return slots.entrySet().stream()
                .filter(contract -> contract.getValue().size() == slotCount)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    private static final class Builder {
        private final Random random;
        private final long seed;
        private final Map<Address, AccountLeaf> accounts = new LinkedHashMap<>();
        private final Map<Address, Map<Bytes32, Bytes32>> slots = new LinkedHashMap<>();
        private final Map<String, List<Entry>> entries = new TreeMap<>();
        private final Map<PieceKey, byte[]> deepBranches = new LinkedHashMap<>();
        private final byte[] code;
        private boolean collides;

        Builder(Random random, long seed, int codeBytes) {
            this.random = random;
            this.seed = seed;
            this.code = FakeSnapshot.randomBytes(random, codeBytes);
        }

        FakeState state() {
            for (int i = 0; i < ACCOUNTS; i++) {
                accounts.put(
                        FakeSnapshot.randomAddress(random),
                        new AccountLeaf(i, new BigInteger(80, random), AccountLeaf.EMPTY_ROOT, AccountLeaf.NO_CODE));
            }
            List.of(1, DEEP_SLOTS, FEW_SLOTS, MANY_SLOTS).forEach(this::addContract);
            addCode();
            Map<Bytes32, byte[]> leaves = byKey();
            accounts.forEach((address, leaf) -> leaves.put(Bytes32.of(address.secretBytes()), leaf.stored()));
            slots.forEach((address, words) -> {
                if (words.size() == DEEP_SLOTS) {
                    crowd(Bytes32.of(address.secretBytes()), leaves);
                }
            });
            Bytes32 root = build(TrieId.WORLD, leaves);
            BlockInfo block = new BlockInfo(20_000_000, Keccak256.of(root.bytes()), root);
            List<FakeTable> tables = new ArrayList<>();
            for (String leavesOf : List.of("account", "slot")) {
                tables.add(table(leavesOf + "-branches", new BytesN(560)));
                tables.add(table(leavesOf + "-groups", new BinsN(1024)));
            }
            tables.add(table("code", new BytesN(2048)));
            FakeSnapshot snapshot =
                    FakeSnapshot.of(block, tables, List.of(trie("accounts", "account"), trie("slots", "slot")));
            return new FakeState(
                    FakeChain.of(snapshot).withOverflow(overflow(snapshot), seed),
                    accounts,
                    slots,
                    new BytesValue(code));
        }

        private Overflow overflow(FakeSnapshot snapshot) {
            List<OverflowEntry> deep = new ArrayList<>();
            deepBranches.forEach((key, piece) -> {
                TableAddressing addressing = snapshot.table(tableOf(key)).addressing();
                deep.add(new OverflowEntry(
                        tableOf(key), addressing.row(0, key.bytes()), addressing.tag(key.bytes()), piece));
            });
            if (collides) {
                deep.addAll(collisions(snapshot));
            }
            return Overflow.of(deep).orElseThrow();
        }

        private List<OverflowEntry> collisions(FakeSnapshot snapshot) {
            Map<Integer, byte[]> tops = new HashMap<>();
            slots.forEach((address, words) -> tops.put(
                    words.size(),
                    PieceKey.branch(TrieId.storageOf(Bytes32.of(address.secretBytes())), Nibbles.NONE)
                            .bytes()));
            RowValue branch = snapshot.table("slot-branches").entries().stream()
                    .filter(entry -> entry.key().equals(BytesKey.of(requireNonNull(tops.get(MANY_SLOTS)))))
                    .findFirst()
                    .orElseThrow()
                    .value();
            List<OverflowEntry> planted = new ArrayList<>(List.of(planted(
                    snapshot, "slot-branches", requireNonNull(tops.get(FEW_SLOTS)), ((BytesValue) branch).bytes())));
            for (int page = 0; page < 4; page++) {
                planted.add(planted(
                        snapshot,
                        "code",
                        Bytes.concat(Keccak256.of(code).bytes(), new byte[] {(byte) page}),
                        new byte[PAGE_BYTES]));
            }
            return planted;
        }

        private static OverflowEntry planted(FakeSnapshot snapshot, String table, byte[] key, byte[] content) {
            TableAddressing addressing = snapshot.table(table).addressing();
            return new OverflowEntry(table, addressing.row(0, key), addressing.tag(key), content);
        }

        /**
         * Adds leaves that part from a leaf's key at each nibble around the last level, more than a group holds. Nobody
         * asks for them, so they need no addresses.
         */
        private static void crowd(Bytes32 key, Map<Bytes32, byte[]> leaves) {
            byte[] value = Objects.requireNonNull(leaves.get(key));
            BigInteger bits = new BigInteger(1, key.bytes());
            for (int nibble = LEVELS - 1; nibble <= LEVELS + 1; nibble++) {
                for (int other = 1; other < 16; other++) {
                    BigInteger change = BigInteger.valueOf(other).shiftLeft(4 * (63 - nibble));
                    leaves.put(Bytes32.parse("%064x".formatted(bits.xor(change))), value);
                }
            }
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
            for (int i = 0; i < slotCount; i++) {
                BigInteger word = BigInteger.valueOf(1 + random.nextInt(1 << (1 + i % 30)));
                Bytes32 slot = Bytes32.of(FakeSnapshot.randomBytes(random, Bytes32.LENGTH));
                words.put(slot, Bytes32.parse("%064x".formatted(word)));
            }
            addContract(address, words);
        }

        private void addContract(Address address, Map<Bytes32, Bytes32> words) {
            Map<Bytes32, byte[]> leaves = byKey();
            words.forEach((slot, word) ->
                    leaves.put(Keccak256.of(slot.bytes()), Rlp.string(significant(new BigInteger(1, word.bytes())))));
            if (words.size() == DEEP_SLOTS) {
                List.copyOf(leaves.keySet()).forEach(key -> crowd(key, leaves));
            }
            Bytes32 root = build(TrieId.storageOf(Bytes32.of(address.secretBytes())), leaves);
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

        private Bytes32 build(TrieId trie, Map<Bytes32, byte[]> leaves) {
            TrieBuilder builder = new TrieBuilder(TrieKind.ofEthereum(), trie, LIMIT, this::addPiece);
            leaves.forEach((key, value) -> builder.add(key.bytes(), value));
            return builder.finish().root();
        }

        private void addPiece(PieceKey key, byte[] piece) {
            if (key.shape() == PieceKey.Shape.BRANCH && key.prefix().length() >= LEVELS) {
                deepBranches.put(key, piece);
            } else {
                add(tableOf(key), key.bytes(), piece);
            }
        }

        private static String tableOf(PieceKey key) {
            return (key.trie().equals(TrieId.WORLD) ? "account" : "slot")
                    + (key.shape() == PieceKey.Shape.BRANCH ? "-branches" : "-groups");
        }

        private void add(String table, byte[] key, byte[] value) {
            entries.computeIfAbsent(table, name -> new ArrayList<>())
                    .add(new Entry(BytesKey.of(key), new BytesValue(value)));
        }
    }
}
