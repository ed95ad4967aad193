package org.morphogen.coordinator.feed.rpc;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;

/**
 * A JSON-RPC call to an execution client.
 *
 * @param params the call's parameters, a JSON array
 */
public record RpcCall(String method, String params) {
    /** Most calls in one request; clients limit their batches. */
    public static final int MAX_BATCH_CALLS = 32;

    /** The tracers' option without which geth allows 5 s for a transaction. */
    public static final String TIMEOUT = "\"timeout\":\"60s\"";

    private static final String PRESTATE = "{" + TIMEOUT + ",\"tracer\":\"prestateTracer\",\"tracerConfig\":";
    private static final String DIFFS = PRESTATE + "{\"diffMode\":true";

    /** Names each account and slot that a transaction touched, also those that did not exist. */
    public static final String TOUCH_TRACER = PRESTATE + "{\"includeEmpty\":true,\"disableCode\":true}}";

    /** Returns the tracer that tells what each transaction changed. */
    public static String diffTracer(boolean withCode) {
        return DIFFS + (withCode ? "}}" : ",\"disableCode\":true}}");
    }

    public static boolean isDiffTracer(String tracer) {
        return tracer.startsWith(DIFFS);
    }

    /** Creates a call whose parameters are texts that need no escapes. */
    public static RpcCall of(String method, String... texts) {
        return new RpcCall(
                method, Arrays.stream(texts).map(text -> '"' + text + '"').collect(Collectors.joining(",", "[", "]")));
    }

    public static RpcCall header(long number) {
        return header(Hex.of(number));
    }

    /** Creates the call for the block that a tag such as {@code finalized} names. */
    public static RpcCall header(String tag) {
        return new RpcCall("eth_getBlockByNumber", "[\"" + tag + "\",false]");
    }

    public static RpcCall newestHeader() {
        return header("latest");
    }

    public static RpcCall traceByHash(BlockHeader header, String tracer) {
        return new RpcCall("debug_traceBlockByHash", "[\"" + header.block().hash() + "\"," + tracer + "]");
    }

    public static RpcCall traceByNumber(BlockHeader header, String tracer) {
        return new RpcCall(
                "debug_traceBlockByNumber", "[\"" + Hex.of(header.block().number()) + "\"," + tracer + "]");
    }

    /**
     * Creates the call that requests the word in a storage slot after a block. The block is identified by its hash
     * (EIP-1898).
     */
    public static RpcCall storage(BlockHeader header, SlotKey slot) {
        return new RpcCall(
                "eth_getStorageAt",
                "[\"" + slot.address() + "\",\"" + Hex.trimmed(slot.slot()) + "\"," + atHash(header) + "]");
    }

    /** Creates the calls that request an account's balance, nonce and code after a block, in this order. */
    public static List<RpcCall> account(BlockHeader header, AccountAddress address) {
        String params = "[\"" + address + "\"," + atHash(header) + "]";
        return List.of(
                new RpcCall("eth_getBalance", params),
                new RpcCall("eth_getTransactionCount", params),
                new RpcCall("eth_getCode", params));
    }

    /** Creates the call that requests a value from geth's database: code, which has its hash for a key. */
    public static RpcCall code(Bytes32 hash) {
        return new RpcCall("debug_dbGet", "[\"0x63" + hash.hex() + "\"]");
    }

    private static String atHash(BlockHeader header) {
        return "{\"blockHash\":\"" + header.block().hash() + "\"}";
    }

    /**
     * Returns the body of an HTTP request with these calls. The id of a call is its index in the list; a single call is
     * not sent as a batch.
     */
    public static String body(List<RpcCall> calls) {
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
