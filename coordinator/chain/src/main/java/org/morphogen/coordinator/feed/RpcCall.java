package org.morphogen.coordinator.feed;

import java.util.List;
import org.morphogen.hash.Bytes32;

/**
 * A JSON-RPC call to an Ethereum node.
 *
 * @param params the call's parameters, a JSON array
 */
record RpcCall(String method, String params) {
    private static final String TRACER = "{\"tracer\":\"prestateTracer\",\"tracerConfig\":{\"diffMode\":true}}";

    static RpcCall header(long number) {
        return new RpcCall("eth_getBlockByNumber", "[\"" + Hex.ofNumber(number) + "\",false]");
    }

    static RpcCall newestHeader() {
        return new RpcCall("eth_getBlockByNumber", "[\"latest\",false]");
    }

    static RpcCall traceByHash(BlockHeader header) {
        return new RpcCall("debug_traceBlockByHash", "[\"" + header.block().hash() + "\"," + TRACER + "]");
    }

    static RpcCall traceByNumber(BlockHeader header) {
        return new RpcCall(
                "debug_traceBlockByNumber", "[\"" + Hex.ofNumber(header.block().number()) + "\"," + TRACER + "]");
    }

    /**
     * Creates the call that requests the word in a storage slot after a block. The block is identified by its hash
     * (EIP-1898).
     */
    static RpcCall storage(BlockHeader header, SlotKey slot) {
        return new RpcCall(
                "eth_getStorageAt",
                "[\"" + slot.address() + "\",\"" + Hex.ofWord(slot.slot()) + "\"," + atHash(header) + "]");
    }

    /** Creates the calls that request an account's balance, nonce and code after a block, in this order. */
    static List<RpcCall> account(BlockHeader header, AccountAddress address) {
        String params = "[\"" + address + "\"," + atHash(header) + "]";
        return List.of(
                new RpcCall("eth_getBalance", params),
                new RpcCall("eth_getTransactionCount", params),
                new RpcCall("eth_getCode", params));
    }

    /** Creates the call that requests a value from a geth node's database: code, which has its hash for a key. */
    static RpcCall code(Bytes32 hash) {
        return new RpcCall("debug_dbGet", "[\"0x63" + hash.hex() + "\"]");
    }

    private static String atHash(BlockHeader header) {
        return "{\"blockHash\":\"" + header.block().hash() + "\"}";
    }

    /**
     * Returns the body of an HTTP request with these calls. The id of a call is its index in the list; a single call is
     * not sent as a batch.
     */
    static String body(List<RpcCall> calls) {
        StringBuilder body = new StringBuilder();
        for (int id = 0; id < calls.size(); id++) {
            body.append(id == 0 ? "" : ",").append(calls.get(id).json(id));
        }
        return calls.size() == 1 ? body.toString() : "[" + body + "]";
    }

    private String json(int id) {
        return "{\"jsonrpc\":\"2.0\",\"id\":" + id + ",\"method\":\"" + method + "\",\"params\":" + params + "}";
    }
}
