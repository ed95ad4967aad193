package org.morphogen.gateway.methods;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.evm.Evm;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.state.Leaf;
import org.morphogen.gateway.state.Reading;
import org.morphogen.gateway.state.Value;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/** Has the EVM run a call, and reads from the parties what it lacks. Thread-safe. */
public record EvmCalls(Evm evm, NamedBlocks names) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /** BLOCKHASH reaches back so far. */
    private static final int MAX_ANCESTORS = 256;

    /** Answers eth_call, eth_estimateGas or eth_createAccessList. */
    public JsonNode answer(String method, Parameters parameters, BlockInfo block, Reading reading)
            throws InterruptedException {
        List<BlockHeader> headers = new ArrayList<>(List.of(names.header(block)));
        names.chain()
                .knownFrom(headers.getFirst().parentHash())
                .limit(MAX_ANCESTORS - 1)
                .forEach(headers::add);
        JsonNode values = parameters.values().isArray() ? parameters.values() : JSON.arrayNode();
        return evm.answer(method, values, headers, new CallState(reading));
    }

    private static final class CallState implements Evm.State {
        private final Reading reading;
        /** What the call will probably need, and has not got. */
        private final Set<Leaf> likely = new LinkedHashSet<>();

        CallState(Reading reading) {
            this.reading = reading;
        }

        /** With all that it read last time, a call mostly runs once. The EVM mostly has the code still. */
        @Override
        public ObjectNode first() throws InterruptedException {
            List<Leaf> remembered = reading.remembered();
            likely.addAll(remembered.isEmpty() ? reading.named() : remembered);
            return remembered.isEmpty()
                    ? read(List.of(), List.copyOf(likely))
                    : read(
                            remembered.stream()
                                    .filter(leaf -> leaf.kind() != Leaf.Kind.CODE)
                                    .toList(),
                            List.of());
        }

        @Override
        public ObjectNode read(JsonNode lacks) throws InterruptedException {
            List<Leaf> leaves = leaves(lacks);
            return read(
                    leaves.subList(0, 1),
                    Stream.concat(leaves.stream(), likely.stream()).toList());
        }

        private ObjectNode read(List<Leaf> needs, List<Leaf> guesses) throws InterruptedException {
            Map<Leaf, Value> found = reading.read(needs, guesses);
            likely.removeAll(found.keySet());
            return json(found);
        }

        @Override
        public void done(JsonNode read) {
            reading.done(leaves(read));
        }
    }

    private static List<Leaf> leaves(JsonNode names) {
        return names.valueStream().map(name -> Leaf.parse(name.asText())).toList();
    }

    private static ObjectNode json(Map<Leaf, Value> found) {
        ObjectNode json = JSON.objectNode();
        found.forEach((leaf, value) -> json.set(
                leaf.name(),
                switch (leaf.kind()) {
                    case ACCOUNT ->
                        value.account().equals(Value.NO_ACCOUNT) ? JSON.nullNode() : fields(value.account());
                    case SLOT -> JSON.textNode(value.word().toString());
                    case CODE -> JSON.textNode(Hex.of(value.code()));
                }));
        return json;
    }

    /** Returns an account's fields as eth_getProof names them. */
    public static ObjectNode fields(AccountLeaf account) {
        return JSON.objectNode()
                .put("nonce", Hex.of(account.nonce()))
                .put("balance", Hex.of(account.balance()))
                .put("storageHash", account.storageRoot().toString())
                .put("codeHash", account.codeHash().toString());
    }
}
