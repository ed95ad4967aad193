package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.gateway.AccessHints.Call;
import org.morphogen.gateway.AccessHints.Recording;
import org.morphogen.hash.Bytes32;

/**
 * The methods of an Ethereum node that can be answered without telling anybody what was asked. All others are left to {@link
 * ChainMethods}. Thread-safe.
 */
final class EthereumMethods implements RpcMethods {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String RUN_HELIOS =
            " runs a contract, which would have to be revealed to an execution client. Start the gateway with --consensus URL: then the light"
                    + " client Helios runs contracts on this machine.";

    private final AccessHints hints = new AccessHints();
    private final PrivateState state;
    private final long chainId;
    private final Supplier<Optional<Helios>> helios;
    private final RpcMethods chain;

    /**
     * Creates the methods.
     *
     * @param helios runs contracts, if it is there
     * @param chain answers what is not about the state
     */
    EthereumMethods(PrivateState state, long chainId, Supplier<Optional<Helios>> helios, RpcMethods chain) {
        this.state = state;
        this.chainId = chainId;
        this.helios = helios;
        this.chain = chain;
    }

    @Override
    public JsonNode answer(String method, Parameters parameters) throws InterruptedException {
        return switch (method) {
            case "eth_chainId" -> number(chainId);
            case "net_version" -> JSON.textNode(Long.toString(chainId));
            case "web3_clientVersion" -> JSON.textNode("Morphogen");
            case "eth_accounts" -> JSON.arrayNode();
            case "eth_syncing" -> JSON.booleanNode(false);
            case "eth_blockNumber" -> number(state.latest().number());
            case "eth_getBalance" -> number(account(parameters, 1).balance());
            case "eth_getTransactionCount" -> number(account(parameters, 1).nonce());
            case "eth_getCode" -> hex(state.code(parameters.address(0), parameters.block(1)));
            case "eth_getStorageAt" ->
                hex(state.account(parameters.address(0), List.of(parameters.slot(1)), parameters.block(2))
                        .getFirst()
                        .slots()
                        .getFirst()
                        .value()
                        .bytes());
            case "eth_getProof" -> proof(parameters);
            case "eth_call", "eth_estimateGas" -> run(method, parameters);
            // Helios asks for this first. What the contract reads is at hand by then, so it needs no list.
            case "eth_createAccessList" ->
                JSON.objectNode().put("gasUsed", "0x0").set("accessList", JSON.arrayNode());
            default -> chain.answer(method, parameters);
        };
    }

    /**
     * Lets Helios run a contract. It asks this gateway for all that the contract reads; what it has read the last time is looked
     * up before.
     */
    private JsonNode run(String method, Parameters parameters) throws InterruptedException {
        Helios runner = helios.get().orElseThrow(() -> RpcError.refused(method + RUN_HELIOS));
        JsonNode block = block(runner, parameters.block(1));
        ArrayNode atBlock = JSON.arrayNode().add(parameters.values().path(0)).add(quantity(block.path("number")));
        Optional<Call> call = Call.of(parameters.values().path(0));
        if (call.isEmpty()) {
            return quantity(runner.call(method, atBlock));
        }
        Address feeRecipient = new Parameters(JSON.arrayNode().add(block.path("miner"))).address(0);
        Bytes32 hash = Bytes32.parse(block.path("hash").asText());
        return state.withCodeOf(call.get().to(), hash, () -> {
            state.fetch(hints.of(call.get(), feeRecipient), hash);
            Recording recording = hints.begin(call.get(), feeRecipient);
            try {
                return quantity(runner.call(method, atBlock));
            } finally {
                hints.end(recording);
            }
        });
    }

    /**
     * Returns a block that Helios has. Wallets name the newest one by the number that they have heard here, and Helios may not
     * have that yet; it is its own newest one then.
     */
    private JsonNode block(Helios runner, BlockChoice choice) throws InterruptedException {
        long newest = state.latest().number();
        JsonNode block = switch (choice) {
            case BlockChoice.OfHash(Bytes32 hash) ->
                runner.call(
                        "eth_getBlockByHash",
                        JSON.arrayNode().add(hash.toString()).add(false));
            case BlockChoice.OfNumber(long number)
            when number < newest ->
                runner.call(
                        "eth_getBlockByNumber",
                        JSON.arrayNode().add(number(number)).add(false));
            default ->
                runner.call(
                        "eth_getBlockByNumber", JSON.arrayNode().add("latest").add(false));
        };
        if (!block.hasNonNull("number")) {
            throw RpcError.failed("Helios does not have that block. Ask for 'latest'.");
        }
        return block;
    }

    /** Returns an answer of Helios as nodes write it: Helios gives some numbers as numbers. */
    private static JsonNode quantity(JsonNode answer) {
        return answer.isIntegralNumber() ? number(answer.bigIntegerValue()) : answer;
    }

    private ProvenAccount account(Parameters parameters, int block) throws InterruptedException {
        return state.account(parameters.address(0), parameters.block(block));
    }

    /** Asks for one slot after the other, so that each question looks like any other. */
    private JsonNode proof(Parameters parameters) throws InterruptedException {
        List<Bytes32> slots = parameters.slots(1);
        hints.asked(parameters.address(0), slots);
        List<ProvenAccount> found = state.account(parameters.address(0), slots, parameters.block(2));
        ProvenAccount account = found.getFirst();
        ObjectNode proof = JSON.objectNode();
        proof.set("address", parameters.values().get(0));
        proof.set("accountProof", nodes(account.proof()));
        proof.set("balance", number(account.balance()));
        proof.put("codeHash", account.codeHash().toString());
        proof.set("nonce", number(account.nonce()));
        proof.put("storageHash", account.storageRoot().toString());
        ArrayNode storage = proof.putArray("storageProof");
        for (int i = 0; i < slots.size(); i++) {
            ProvenSlot slot = found.get(i).slots().getFirst();
            ObjectNode entry = storage.addObject();
            entry.put("key", slot.slot().toString());
            entry.set("value", number(new BigInteger(1, slot.value().bytes())));
            entry.set("proof", nodes(slot.proof()));
        }
        return proof;
    }

    private static ArrayNode nodes(List<byte[]> proof) {
        ArrayNode nodes = JSON.arrayNode();
        proof.forEach(node -> nodes.add(hex(node)));
        return nodes;
    }

    private static JsonNode number(long number) {
        return JSON.textNode("0x" + Long.toHexString(number));
    }

    private static JsonNode number(BigInteger number) {
        return JSON.textNode("0x" + number.toString(16));
    }

    private static JsonNode hex(byte[] bytes) {
        return JSON.textNode("0x" + HexFormat.of().formatHex(bytes));
    }
}
