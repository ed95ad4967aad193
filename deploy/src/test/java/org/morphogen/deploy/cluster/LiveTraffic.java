package org.morphogen.deploy.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Makes blocks with all kinds of transactions on a live node: transfers to old and new accounts, transfers of nothing,
 * failing calls, and contracts that are created, paid, written to and destroyed. Depends on a seed.
 */
final class LiveTraffic {
    /** Highest slot number that transactions write; the lowest is 0. */
    static final int SLOTS = 5;

    private static final int SENDERS = 150;
    private static final int MAX_TRANSACTIONS = 12;
    private static final BigInteger RICH = BigInteger.TEN.pow(21);

    /** Creation code that installs the 20 bytes after it as the contract's code. */
    private static final String CREATION = "0x6014600c60003960146000f3";

    /** Creation code of a contract that pays 1 wei to each address in its call data. */
    private static final String PAYER =
            "0x6021600c60003960216000f3" + "60005b80361115601f576000600060006000600185355af15060200160025" + "65b00";

    /** Creation code of a contract that sets slots: its call data has a slot and a word, again and again. */
    private static final String WRITER =
            "0x601a600c600039601a6000f3" + "60005b80361115601857806020013581355560400160025" + "65b00";

    /** Slots that one call sets; three such calls fit in a block. */
    private static final int SLOTS_PER_CALL = 400;

    private static final int CALLS_PER_BLOCK = 3;

    /** Payments in one call; ten such calls fit in a block. */
    private static final int PAYMENTS = 250;

    /** Contract code: a call with two words sets a slot. */
    private static final String CODE = "6020356000355500" + "0000000000000000";

    private final Anvil anvil;
    private final Random random;
    private final List<String> genesis;
    private final List<String> senders;
    private final List<String> known;
    private final List<String> empty;
    private final List<String> contracts = new ArrayList<>();
    private String payer = "";

    /** @param genesis balances of the existing accounts */
    LiveTraffic(Anvil anvil, Random random, Map<String, BigInteger> genesis) {
        this.anvil = anvil;
        this.random = random;
        this.known = new ArrayList<>(genesis.keySet());
        this.genesis = List.copyOf(genesis.keySet());
        List<String> shuffled = new ArrayList<>(genesis.keySet().stream()
                .filter(address ->
                        genesis.getOrDefault(address, BigInteger.ZERO).compareTo(RICH) > 0)
                .toList());
        Collections.shuffle(shuffled, random);
        this.senders = List.copyOf(shuffled.subList(0, SENDERS));
        this.empty = genesis.keySet().stream()
                .filter(address ->
                        genesis.getOrDefault(address, BigInteger.ZERO).signum() == 0)
                .toList();
    }

    /**
     * A new block.
     *
     * @param requestedNanos time when the node was asked to make the block
     * @param madeNanos time when the node reported the block
     */
    record Mined(BlockInfo block, int transactions, long requestedNanos, long madeNanos) {}

    /** Returns all contracts that were created, including undone and destroyed ones. */
    List<String> contracts() {
        return contracts;
    }

    /** Returns the accounts of the genesis state that have no balance. */
    List<String> empty() {
        return empty;
    }

    /** Returns a slot number as a storage key. */
    static Bytes32 slot(int number) {
        return word(BigInteger.valueOf(number));
    }

    /** Makes a block with at least one random transaction. */
    Mined mine() {
        int transactions = 1 + random.nextInt(MAX_TRANSACTIONS);
        for (int i = 0; i < transactions; i++) {
            send();
        }
        return mineBlock(transactions);
    }

    /** Makes a block that creates a contract for {@link #minePayments}. */
    Mined minePayer() {
        send(Map.of("data", PAYER, "value", "0xde0b6b3a7640000", "gas", "0x100000"));
        Mined block = mineBlock(1);
        touched(block.block());
        payer = contracts.getLast();
        return block;
    }

    /** Makes a block in which that contract pays {@code accounts} accounts; every fifth is new. */
    Mined minePayments(int accounts) {
        List<String> paid = new ArrayList<>(genesis);
        Collections.shuffle(paid, random);
        for (int i = 0; i < accounts; i += PAYMENTS) {
            StringBuilder data = new StringBuilder("0x");
            for (int j = i; j < Math.min(accounts, i + PAYMENTS); j++) {
                data.append("0".repeat(24)).append((j % 5 == 0 ? fresh() : paid.get(j)).substring(2));
            }
            send(Map.of("to", payer, "data", data.toString(), "gas", "0x989680"));
        }
        return mineBlock(accounts / PAYMENTS);
    }

    /** Makes a block that creates a contract for {@link #mineSlots}. */
    Mined mineWriter() {
        send(Map.of("data", WRITER, "gas", "0x100000"));
        return mineBlock(1);
    }

    /**
     * Makes a block in which that contract gets these slots, at most {@link #maxSlots}.
     *
     * @param small the slots whose values are to take a single byte in the trie
     */
    Mined mineSlots(String writer, List<Bytes32> slots, List<Bytes32> small) {
        int calls = 0;
        for (int i = 0; i < slots.size(); i += SLOTS_PER_CALL, calls++) {
            StringBuilder data = new StringBuilder("0x");
            for (Bytes32 slot : slots.subList(i, Math.min(slots.size(), i + SLOTS_PER_CALL))) {
                data.append(slot.hex()).append((small.contains(slot) ? smallWord() : largeWord()).hex());
            }
            send(Map.of("to", writer, "data", data.toString(), "gas", "0x989680"));
        }
        return mineBlock(calls);
    }

    /** Returns how many new slots fit in a block. */
    static int maxSlots() {
        return CALLS_PER_BLOCK * SLOTS_PER_CALL;
    }

    private Mined mineBlock(int transactions) {
        long requestedNanos = System.nanoTime();
        anvil.call("evm_mine");
        long madeNanos = System.nanoTime();
        return new Mined(anvil.head(), transactions, requestedNanos, madeNanos);
    }

    /**
     * Returns all accounts that a block's transactions involve, including unchanged ones. Blocks while the node traces
     * the block.
     */
    Set<String> touched(BlockInfo block) {
        Set<String> touched = new TreeSet<>();
        String number = Anvil.hex(block.number());
        JsonNode whole = anvil.call("eth_getBlockByNumber", number, true);
        touched.add(whole.get("miner").asText());
        for (JsonNode transaction : whole.get("transactions")) {
            touched.add(transaction.get("from").asText());
            if (transaction.get("to").isNull()) {
                JsonNode receipt = anvil.call(
                        "eth_getTransactionReceipt", transaction.get("hash").asText());
                String contract = receipt.get("contractAddress").asText();
                contracts.add(contract);
                touched.add(contract);
            } else {
                touched.add(transaction.get("to").asText());
            }
        }
        Map<String, Object> tracer = Map.of("tracer", "prestateTracer", "tracerConfig", Map.of("diffMode", true));
        for (JsonNode traced : anvil.call("debug_traceBlockByNumber", number, tracer)) {
            traced.get("result").get("pre").fieldNames().forEachRemaining(touched::add);
            traced.get("result").get("post").fieldNames().forEachRemaining(touched::add);
        }
        return touched;
    }

    /**
     * Sends a random transaction. None destroys a contract, or leaves an empty account or a slot with zero: anvil keeps them
     * in its tries, against Ethereum's rules, and the parties refuse blocks with a wrong state root. Contracts are always
     * paid too, because some are gone after a reorganisation.
     */
    private void send() {
        int kind = random.nextInt(100);
        if (kind < 30) {
            send(Map.of("to", any(known), "value", wei()));
        } else if (kind < 50) {
            send(Map.of("to", fresh(), "value", wei()));
        } else if (kind < 70 || contracts.isEmpty()) {
            send(Map.of("data", creation(), "value", random.nextBoolean() ? "0x0" : wei()));
        } else if (kind < 95) {
            send(Map.of("to", any(contracts), "data", write(), "value", wei()));
        } else {
            send(Map.of("to", any(contracts), "data", write(), "value", wei(), "gas", "0x5600"));
        }
    }

    private void send(Map<String, String> fields) {
        Map<String, String> transaction = new LinkedHashMap<>();
        transaction.put("from", any(senders));
        transaction.put("gas", "0x30d40");
        transaction.put("maxFeePerGas", "0x174876e800");
        transaction.put("maxPriorityFeePerGas", "0x3b9aca00");
        transaction.putAll(fields);
        anvil.send(transaction);
    }

    /** Returns creation code with random bytes at the end, so that every contract has different code. */
    private String creation() {
        byte[] rest = new byte[4];
        random.nextBytes(rest);
        return CREATION + CODE + HexFormat.of().formatHex(rest);
    }

    private String write() {
        return "0x" + slot(random.nextInt(SLOTS + 1)).hex() + largeWord().hex();
    }

    private Bytes32 largeWord() {
        return word(new BigInteger(200, random).add(BigInteger.ONE));
    }

    /** Returns a word below 128, which RLP writes without a length. */
    private Bytes32 smallWord() {
        return word(BigInteger.valueOf(random.nextInt(1, 128)));
    }

    private String fresh() {
        String address = randomAddress(random);
        known.add(address);
        return address;
    }

    /** Returns an address that nobody has used. */
    static String randomAddress(Random random) {
        byte[] bytes = new byte[20];
        random.nextBytes(bytes);
        return "0x" + HexFormat.of().formatHex(bytes);
    }

    private String wei() {
        return "0x" + new BigInteger(59, random).add(BigInteger.ONE).toString(16);
    }

    private String any(List<String> addresses) {
        return addresses.get(random.nextInt(addresses.size()));
    }

    private static Bytes32 word(BigInteger value) {
        byte[] word = new byte[Bytes32.LENGTH];
        byte[] bytes = value.toByteArray();
        int from = bytes.length > 1 && bytes[0] == 0 ? 1 : 0;
        System.arraycopy(bytes, from, word, word.length - (bytes.length - from), bytes.length - from);
        return Bytes32.of(word);
    }
}
