package org.morphogen.coordinator.building.state;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/** A random state with raw addresses, which can be written in every format that builds accept. */
public final class MadeState {
    private static final HexFormat HEX = HexFormat.of();

    private final List<Account> accounts = new ArrayList<>();

    private static final class Account {
        private final byte[] address;
        private final long nonce;
        private final BigInteger balance;
        private final byte[] code;
        private final Map<Bytes32, Bytes32> slots;

        Account(byte[] address, long nonce, BigInteger balance, byte[] code, Map<Bytes32, Bytes32> slots) {
            this.address = address;
            this.nonce = nonce;
            this.balance = balance;
            this.code = code;
            this.slots = slots;
        }

        Bytes32 key() {
            return Keccak256.of(address);
        }
    }

    /** An entry of geth's database: a key that begins with its kind, and a value. */
    public static final class Entry {
        private final byte[] key;
        private final byte[] value;

        public Entry(byte[] key, byte[] value) {
            this.key = key;
            this.value = value;
        }

        public byte[] key() {
            return key;
        }

        public byte[] value() {
            return value;
        }
    }

    /** Returns a state with this many accounts. Some have code and slots, one has {@code slots} of them. */
    public static MadeState random(long seed, int count, int slots) {
        SplittableRandom random = new SplittableRandom(seed);
        MadeState state = new MadeState();
        for (int i = 0; i < count; i++) {
            int slotCount = i == 0 ? slots : i % 4 == 0 ? random.nextInt(12) : 0;
            int codeBytes = i % 6 == 0 ? random.nextInt(1, 6000) : 0;
            state.accounts.add(new Account(
                    bytes(random, 20),
                    random.nextInt(1000),
                    BigInteger.valueOf(random.nextLong(Long.MAX_VALUE)),
                    i == 6 ? state.accounts.getFirst().code : bytes(random, codeBytes),
                    slots(random, slotCount)));
        }
        return state;
    }

    private static Map<Bytes32, Bytes32> slots(SplittableRandom random, int count) {
        Map<Bytes32, Bytes32> slots = new TreeMap<>(Comparator.comparing(Bytes32::hex));
        for (int i = 0; i < count; i++) {
            byte[] word = new byte[Bytes32.LENGTH];
            int length = random.nextInt(1, 33);
            System.arraycopy(bytes(random, length), 0, word, Bytes32.LENGTH - length, length);
            word[Bytes32.LENGTH - 1] |= 1;
            slots.put(Bytes32.of(bytes(random, Bytes32.LENGTH)), Bytes32.of(word));
        }
        return slots;
    }

    private static byte[] bytes(SplittableRandom random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a genesis file. */
    public String genesis() {
        StringBuilder json = new StringBuilder("{\"config\":{\"chainId\":1},\"alloc\":{");
        for (Account account : accounts) {
            json.append(account == accounts.getFirst() ? "" : ",")
                    .append("\n\"0x%s\":{\"balance\":\"%s\",\"nonce\":\"0x%x\""
                            .formatted(HEX.formatHex(account.address), account.balance, account.nonce));
            if (account.code.length > 0) {
                json.append(",\"code\":\"0x")
                        .append(HEX.formatHex(account.code))
                        .append('"');
            }
            json.append(",\"storage\":{");
            String comma = "";
            for (var slot : account.slots.entrySet()) {
                json.append(comma).append("\"%s\":\"%s\"".formatted(slot.getKey(), slot.getValue()));
                comma = ",";
            }
            json.append("}}");
        }
        return json.append("}}").toString();
    }

    /** Returns the entries that geth's database has for the accounts, ascending. */
    public List<Entry> accountEntries() {
        return sorted(accounts.stream()
                .map(account -> new Entry(key('a', account.key()), leaf(account).stored())));
    }

    /** Returns the entries that geth's database has for the slots, ascending. */
    public List<Entry> slotEntries() {
        return sorted(accounts.stream()
                .flatMap(account -> account.slots.entrySet().stream()
                        .map(slot -> new Entry(
                                key(
                                        'o',
                                        account.key(),
                                        Keccak256.of(slot.getKey().bytes())),
                                value(slot.getValue())))));
    }

    /** Returns the entries that geth's database has for the code, ascending, each once. */
    public List<Entry> codeEntries() {
        Map<Bytes32, byte[]> codes = new TreeMap<>(Comparator.comparing(Bytes32::hex));
        accounts.stream()
                .filter(account -> account.code.length > 0)
                .forEach(account -> codes.put(Keccak256.of(account.code), account.code));
        return codes.entrySet().stream()
                .map(code -> new Entry(key('c', code.getKey()), code.getValue()))
                .toList();
    }

    private static List<Entry> sorted(Stream<Entry> entries) {
        return entries.sorted(Comparator.comparing(Entry::key, Arrays::compareUnsigned))
                .toList();
    }

    /** Returns the key of an entry of this kind. */
    public static byte[] key(char kind, Bytes32... hashes) {
        byte[] key = new byte[1 + hashes.length * Bytes32.LENGTH];
        key[0] = (byte) kind;
        for (int i = 0; i < hashes.length; i++) {
            hashes[i].write(key, 1 + i * Bytes32.LENGTH);
        }
        return key;
    }

    private static AccountLeaf leaf(Account account) {
        TrieBuilder trie = new TrieBuilder(TrieKind.ofEthereum(), TrieId.WORLD, 3072, (key, piece) -> {});
        Map<Bytes32, Bytes32> hashed = new TreeMap<>(Comparator.comparing(Bytes32::hex));
        account.slots.forEach((slot, word) -> hashed.put(Keccak256.of(slot.bytes()), word));
        hashed.forEach((key, word) -> trie.add(key.bytes(), value(word)));
        return new AccountLeaf(account.nonce, account.balance, trie.finish().root(), Keccak256.of(account.code));
    }

    private static byte[] value(Bytes32 word) {
        byte[] bytes = word.bytes();
        int first = 0;
        while (bytes[first] == 0) {
            first++;
        }
        return Rlp.string(Arrays.copyOfRange(bytes, first, bytes.length));
    }

    /** Returns a file as geth exports it, with these entries, and some bookkeeping around them. */
    @SafeVarargs
    public static byte[] export(List<Entry>... entries) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Rlp.list(
                Rlp.string("gethdbdump".getBytes(StandardCharsets.US_ASCII)),
                Rlp.string(new byte[0]),
                Rlp.string("snapshot".getBytes(StandardCharsets.US_ASCII)),
                Rlp.string(new byte[] {0x67, 0x01, 0x02, 0x03})));
        write(out, 1, new Entry("SnapshotRoot".getBytes(StandardCharsets.US_ASCII), new byte[0]));
        for (List<Entry> some : entries) {
            some.forEach(entry -> write(out, 0, entry));
        }
        return out.toByteArray();
    }

    private static void write(ByteArrayOutputStream out, int operation, Entry entry) {
        out.writeBytes(Rlp.string(operation == 0 ? new byte[0] : new byte[] {(byte) operation}));
        out.writeBytes(Rlp.string(entry.key));
        out.writeBytes(Rlp.string(entry.value));
    }

    /** Returns a whole export, with code. */
    public byte[] export() {
        return export(accountEntries(), slotEntries(), codeEntries());
    }
}
