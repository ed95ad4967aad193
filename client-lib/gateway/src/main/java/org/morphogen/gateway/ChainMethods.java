package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import org.morphogen.gateway.ethereum.EthereumNodeClient;

/**
 * The methods about the chain as such, which an Ethereum node may see because they tell nothing of the user: blocks and fees.
 * Transactions, receipts and logs are searched here in whole blocks, so the node learns a block, not what was looked for. A
 * node gets only what is listed here, with parameters that were checked. Thread-safe.
 */
final class ChainMethods implements RpcMethods {
    private static final int MOST_FEE_BLOCKS = 1024;

    private final Optional<EthereumNodeClient> node;
    private final Optional<BlockSearch> search;
    private final Optional<EthereumNodeClient> relay;
    private final LatestBlock latest;

    /**
     * Creates the methods.
     *
     * @param node answers them; without one, they are refused
     * @param relay gets transactions; without one, they are refused
     * @param latest hears what the wallet learns here
     */
    ChainMethods(Optional<EthereumNodeClient> node, Optional<EthereumNodeClient> relay, LatestBlock latest) {
        this.node = node;
        this.search = node.map(BlockSearch::new);
        this.relay = relay;
        this.latest = latest;
    }

    @Override
    public JsonNode answer(String method, Parameters parameters) {
        return switch (method) {
            case "eth_gasPrice", "eth_maxPriorityFeePerGas", "eth_blobBaseFee" ->
                node(method).call(method);
            case "eth_feeHistory" ->
                node(method)
                        .call(
                                method,
                                parameters.count(0, MOST_FEE_BLOCKS),
                                parameters.blockName(1),
                                parameters.percentiles(2));
            case "eth_getBlockByNumber", "eth_getBlockByHash" ->
                node(method).call(method, parameters.blockName(0), parameters.flag(1));
            case "eth_getBlockReceipts" -> node(method).call(method, parameters.blockName(0));
            case "eth_getTransactionByHash" -> search(method).transaction(parameters.hash(0));
            case "eth_getTransactionReceipt" -> expected(search(method).receipt(parameters.hash(0)));
            case "eth_getLogs" -> search(method).logs(parameters.values().path(0));
            case "eth_sendRawTransaction" -> send(parameters);
            default ->
                throw RpcError.refused("This gateway does not answer " + known(method)
                        + ": it answers only what it can ask for without telling anybody. Instead of a subscription or a filter, ask"
                        + " again from time to time.");
        };
    }

    private JsonNode send(Parameters parameters) {
        JsonNode hash = relay.orElseThrow(() ->
                        RpcError.refused("A transaction reveals to the execution client that gets it who sends it,"
                                + " and from where. Name that client: start the gateway with --relay URL."))
                .call("eth_sendRawTransaction", parameters.data(0));
        latest.transactionSent();
        return hash;
    }

    /** Lets the state that the wallet reads next be no older than a receipt that it gets. */
    private JsonNode expected(JsonNode receipt) {
        if (receipt.path("blockNumber").asText().matches("0x[0-9a-fA-F]{1,15}")) {
            latest.expect(Long.decode(receipt.path("blockNumber").asText()));
        }
        return receipt;
    }

    private EthereumNodeClient node(String method) {
        return node.orElseThrow(() -> withoutNode(method));
    }

    private BlockSearch search(String method) {
        return search.orElseThrow(() -> withoutNode(method));
    }

    private static RpcError withoutNode(String method) {
        return RpcError.refused(
                method + " needs an execution client, which will learn nothing but blocks: start the gateway"
                        + " with --upstream URL.");
    }

    /** Returns a method's name if it looks like one, so that no other text of the caller comes back. */
    private static String known(String method) {
        return method.matches("[a-z0-9]{1,16}_[A-Za-z0-9]{1,48}") ? method : "this method";
    }
}
