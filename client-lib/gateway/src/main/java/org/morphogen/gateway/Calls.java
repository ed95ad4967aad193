package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.gateway.evm.EvmProcess;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Has the EVM run a call, and reads from the parties what it lacks. Thread-safe. */
record Calls(EvmProcess evm, NamedBlocks names, PrivateState state) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /** BLOCKHASH reaches back so far. */
    private static final int MOST_ANCESTORS = 256;

    /** Answers eth_call, eth_estimateGas or eth_createAccessList. */
    JsonNode answer(String method, Parameters parameters, BlockInfo block) throws InterruptedException {
        List<BlockHeader> headers = new ArrayList<>(List.of(names.header(block)));
        names.chain()
                .knownFrom(headers.getFirst().parentHash())
                .limit(MOST_ANCESTORS - 1)
                .forEach(headers::add);
        JsonNode values = parameters.values().isArray() ? parameters.values() : JSON.arrayNode();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        PrivateState.Call<JsonNode> call =
                () -> evm.answer(method, values, headers, lacks -> read(lacks, block, isFirst.getAndSet(false)));
        JsonNode to = values.path(0).path("to");
        return to.isTextual() ? state.withCodeOf(Parameters.address(to), block, call) : call.run();
    }

    private ObjectNode read(JsonNode lacks, BlockInfo block, boolean isFirst) throws InterruptedException {
        Map<Address, List<Bytes32>> slots = new LinkedHashMap<>();
        lacks.path("accounts").forEach(address -> slots.put(Parameters.address(address), new ArrayList<>()));
        lacks.path("slots")
                .forEach(slot -> slots.computeIfAbsent(Parameters.address(slot.path("address")), _ -> new ArrayList<>())
                        .add(Hex.hash(slot.path("slot"))));
        List<AccountSlots> wanted = slots.entrySet().stream()
                .map(entry -> new AccountSlots(entry.getKey(), entry.getValue()))
                .toList();
        state.prefetch(wanted, block, isFirst);
        Iterator<ProvenAccount> proven = state.read(wanted, block).iterator();
        ObjectNode found = JSON.objectNode();
        ArrayNode accounts = found.putArray("accounts");
        ArrayNode words = found.putArray("slots");
        for (AccountSlots one : wanted) {
            String address = Parameters.text(one.account());
            ProvenAccount account = proven.next();
            accounts.addObject()
                    .put("address", address)
                    .set("leaf", account.exists() ? leaf(account) : JSON.nullNode());
            for (int i = 0; i < one.slots().size(); i++) {
                ProvenSlot slot = (i == 0 ? account : proven.next()).slots().getFirst();
                words.addObject()
                        .put("address", address)
                        .put("slot", slot.slot().toString())
                        .put("value", slot.value().toString());
            }
        }
        ArrayNode codes = found.putArray("codes");
        for (JsonNode address : lacks.path("codes")) {
            codes.add(Hex.of(state.codeForCall(Parameters.address(address), block)));
        }
        return found;
    }

    /** Returns an account's fields as eth_getProof names them. */
    static ObjectNode leaf(ProvenAccount account) {
        return JSON.objectNode()
                .put("nonce", Hex.of(account.nonce()))
                .put("balance", Hex.of(account.balance()))
                .put("storageHash", account.storageRoot().toString())
                .put("codeHash", account.codeHash().toString());
    }
}
