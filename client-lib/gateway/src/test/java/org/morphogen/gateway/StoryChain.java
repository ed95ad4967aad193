package org.morphogen.gateway;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.bouncycastle.util.BigIntegers;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.blocks.HeaderJson;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.runtime.ethereum.HeaderFields;
import org.morphogen.runtime.ethereum.ListTrie;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.ChangeList;

/** The blocks of a story, with real headers and access lists, and an execution client that has them. Thread-safe. */
final class StoryChain {
    static final Instant GENESIS = Instant.parse("2026-06-01T00:00:00Z");
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final Map<String, Block> byLabel = new ConcurrentHashMap<>();
    private final Map<Bytes32, Block> byHash = new ConcurrentHashMap<>();
    private volatile Block tip;

    /** A block; a class, since a record would compare all its ancestors. */
    final class Block {
        final String label;
        final Optional<Block> parent;
        final JsonNode plan;
        final BlockHeader header;
        final byte[] accessList;

        Block(String label, Optional<Block> parent, JsonNode plan, BlockHeader header, byte[] accessList) {
            this.label = label;
            this.parent = parent;
            this.plan = plan;
            this.header = header;
            this.accessList = accessList;
        }

        /** Returns this block and those before it. */
        Stream<Block> andAncestors() {
            return Stream.iterate(Optional.of(this), Optional::isPresent, one -> one.flatMap(child -> child.parent))
                    .flatMap(Optional::stream);
        }

        /** Returns the block with its receipts as a party sends it. */
        byte[] asSent() {
            StoryBody body = new StoryBody(plan);
            byte[] transactions = Rlp.list(body.rawTransactions.toArray(byte[][]::new));
            byte[] receipts =
                    Rlp.list(body.rawReceipts.stream().map(Rlp::string).toArray(byte[][]::new));
            return Rlp.list(Rlp.list(header.rlp(), transactions, Rlp.list(), Rlp.list()), receipts);
        }

        /** Returns the change list that both parties state. */
        byte[] changeList() {
            SortedMap<ChangeList.Key, Optional<ChangeList.Account>> accounts = new TreeMap<>();
            plan.path(plan.has("listed") ? "listed" : "writes")
                    .forEachEntry((address, writes) -> accounts.put(
                            ChangeList.Key.of(Keccak256.of(Hex.bytes(JSON.textNode(address)))),
                            Optional.of(changed(address, writes)).filter(_ -> !writes.has("gone"))));
            return new ChangeList(
                            block(plan.path("listOf").asText(label))
                                    .header
                                    .block()
                                    .hash(),
                            accounts)
                    .encode();
        }

        private ChangeList.Account changed(String address, JsonNode writes) {
            SortedMap<ChangeList.Key, Bytes32> slots = new TreeMap<>();
            writes.path("slots")
                    .forEachEntry((slot, word) -> slots.put(
                            ChangeList.Key.of(Keccak256.of(
                                    Story.word(Long.parseLong(slot)).bytes())),
                            Story.word(word.asLong())));
            return new ChangeList.Account(
                    writes.path("nonce").asLong(written(address, "/nonce").asLong()),
                    BigInteger.valueOf(writes.path("balance")
                            .asLong(written(address, "/balance").asLong())),
                    Optional.of(Story.word(7)).filter(_ -> !slots.isEmpty()),
                    Optional.ofNullable(writes.get("code")).map(code -> Keccak256.of(Hex.bytes(code))),
                    slots);
        }

        /** Returns what was last written at a path below an account; missing if nothing was. */
        JsonNode written(String account, String path) {
            return andAncestors()
                    .map(block -> block.plan.path("writes").path(account))
                    .filter(writes -> writes.has("gone") || !writes.at(path).isMissingNode())
                    .findFirst()
                    .map(writes -> writes.at(path))
                    .orElse(JSON.missingNode());
        }
    }

    StoryChain(JsonNode state, int fields) {
        tip = add("0", Optional.empty(), JSON.objectNode().put("fields", fields).set("writes", state));
    }

    Block tip() {
        return tip;
    }

    Block block(String label) {
        return requireNonNull(byLabel.get(label), label);
    }

    Optional<Block> find(Bytes32 hash) {
        return Optional.ofNullable(byHash.get(hash));
    }

    void mine(JsonNode plan) {
        Block parent = plan.has("on") ? block(plan.path("on").asText()) : tip;
        String label = plan.path("mine").isTextual()
                ? plan.path("mine").asText()
                : Long.toString(parent.header.block().number() + 1);
        Block mined = add(label, Optional.of(parent), plan);
        tip = plan.has("offChain") ? tip : mined;
    }

    private Block add(String label, Optional<Block> parent, JsonNode plan) {
        long number = parent.map(one -> one.header.block().number() + 1).orElse(0L);
        byte[] list = Rlp.list(
                plan.path("writes").propertyStream().map(StoryChain::entry).toArray(byte[][]::new));
        Bytes32 stateRoot = Keccak256.of(plan.path("stateRootOf").asText(label).getBytes(StandardCharsets.UTF_8));
        Map<String, byte[]> values = new HashMap<>(Map.of(
                "parentHash",
                        parent.map(one -> one.header.block().hash())
                                .orElse(Bytes32.ZERO)
                                .bytes(),
                "sha3Uncles", Keccak256.of(Rlp.list()).bytes(),
                "stateRoot", stateRoot.bytes(),
                "withdrawalsRoot", AccountLeaf.EMPTY_ROOT.bytes(),
                "number", unsigned(number),
                "gasLimit", unsigned(30_000_000),
                "timestamp", unsigned(GENESIS.getEpochSecond() + 12 * number),
                "extraData", label.getBytes(StandardCharsets.UTF_8),
                "blockAccessListHash", Keccak256.of(list).bytes()));
        values.put("baseFeePerGas", unsigned(plan.path("baseFee").asLong()));
        StoryBody body = new StoryBody(plan);
        values.put("transactionsRoot", ListTrie.root(body.rawTransactions).bytes());
        values.put("receiptsRoot", ListTrie.root(body.rawReceipts).bytes());
        values.put("gasUsed", unsigned(body.gasUsed));
        plan.path("header").forEachEntry((name, value) -> values.put(name, Hex.bytes(value)));
        int fields = plan.path("fields")
                .asInt(parent.map(one -> one.header.fields().size()).orElse(0));
        byte[] rlp = Rlp.list(Stream.concat(HeaderFields.NAMES.stream(), Stream.of("of a later fork"))
                .limit(fields)
                .map(name -> Rlp.string(values.getOrDefault(name, new byte[0])))
                .toArray(byte[][]::new));
        Block block = new Block(label, parent, plan, BlockHeader.parse(rlp).orElseThrow(), list);
        byLabel.put(label, block);
        byHash.put(block.header.block().hash(), block);
        return block;
    }

    /** Returns an account's entry in a block access list (EIP-7928). */
    private static byte[] entry(Map.Entry<String, JsonNode> account) {
        JsonNode writes = account.getValue();
        byte[][] slots = writes.path("slots")
                .propertyStream()
                .map(slot -> Rlp.list(Rlp.string(unsigned(Long.parseLong(slot.getKey()))), changes(slot.getValue())))
                .toArray(byte[][]::new);
        return Rlp.list(
                Rlp.string(Hex.bytes(JSON.textNode(account.getKey()))),
                Rlp.list(slots),
                Rlp.list(),
                changes(writes.path("balance")),
                changes(writes.path("nonce")),
                changes(writes.path("code")));
    }

    private static byte[] changes(JsonNode value) {
        if (value.isMissingNode()) {
            return Rlp.list();
        }
        byte[] bytes = value.isTextual() ? Hex.bytes(value) : unsigned(value.asLong());
        return Rlp.list(Rlp.list(Rlp.string(unsigned(1)), Rlp.string(bytes)));
    }

    private static byte[] unsigned(long number) {
        return number == 0 ? new byte[0] : BigIntegers.asUnsignedByteArray(BigInteger.valueOf(number));
    }

    /** Answers as an execution client whose chain ends in a block. It knows no safe block. */
    JsonNode answer(Block head, String method, Object... parameters) {
        if (method.equals("eth_feeHistory")) {
            return JSON.objectNode();
        }
        String name = switch (parameters[0].toString()) {
            case "latest" -> Hex.of(head.header.block().number());
            case "finalized" -> Hex.of(head.header.block().number() - 2);
            default -> parameters[0].toString();
        };
        Optional<Block> found = name.length() == 66
                ? find(Bytes32.parse(name)).filter(block -> !block.plan.has("offChain"))
                : head.andAncestors()
                        .filter(block -> name.equals(Hex.of(block.header.block().number())))
                        .findFirst();
        return found.map(block -> method.equals("eth_getBlockReceipts")
                        ? new StoryBody(block.plan).receipts
                        : HeaderJson.of(block.header)
                                .<JsonNode>set("transactions", new StoryBody(block.plan).transactions))
                .orElse(JSON.nullNode());
    }
}
