package org.morphogen.gateway.methods;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.rpc.RpcMethods;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;

/**
 * The JSON-RPC methods about the endpoint itself, such as eth_chainId. Other methods go to the next handler.
 * Thread-safe.
 */
public record NodeMethods(long chainId, ChainHead head, RpcMethods others) implements RpcMethods {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    @Override
    public JsonNode answer(String method, Parameters parameters) throws InterruptedException {
        return switch (method) {
            case "eth_chainId" -> JSON.textNode(Hex.of(chainId));
            case "net_version" -> JSON.textNode(Long.toString(chainId));
            case "net_listening" -> JSON.booleanNode(true);
            case "net_peerCount" -> JSON.textNode(Hex.of(2));
            case "web3_clientVersion" -> JSON.textNode("Morphogen");
            case "web3_sha3" ->
                JSON.textNode(
                        Keccak256.of(Parameters.bytes("data", parameters.at(0))).toString());
            case "eth_accounts" -> JSON.arrayNode();
            case "eth_syncing" -> syncing();
            case "eth_blockNumber" -> JSON.textNode(Hex.of(head.latest().number()));
            default -> others.answer(method, parameters);
        };
    }

    private JsonNode syncing() throws InterruptedException {
        try {
            var _ = head.latest();
            return JSON.booleanNode(false);
        } catch (RpcError e) {
            long current = head.last().map(BlockInfo::number).orElse(0L);
            return JSON.objectNode()
                    .put("startingBlock", Hex.of(current))
                    .put("currentBlock", Hex.of(current))
                    .put("highestBlock", Hex.of(current + 1))
                    .put("reason", e.text());
        }
    }
}
