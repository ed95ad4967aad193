package org.morphogen.gateway;

import java.io.Serial;
import java.util.HexFormat;
import java.util.Optional;

/** An error that a caller gets instead of a result. Its text holds nothing that was asked for. */
final class RpcError extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private static final int PARSE = -32700;
    private static final int REQUEST = -32600;
    private static final int METHOD = -32601;
    private static final int PARAMETERS = -32602;
    private static final int SERVER = -32000;

    private static final int REVERTED = 3;

    private final int code;
    private final transient Optional<String> data;

    private RpcError(int code, String message) {
        this(code, message, Optional.empty());
    }

    private RpcError(int code, String message, Optional<String> data) {
        super(message, null, false, false);
        this.code = code;
        this.data = data;
    }

    /** Returns the error for text that is no JSON. */
    static RpcError unreadable() {
        return new RpcError(PARSE, "The request is no JSON.");
    }

    /** Returns the error for JSON that is no request. */
    static RpcError noRequest(String why) {
        return new RpcError(REQUEST, why);
    }

    /** Returns the error for a method that is not answered. */
    static RpcError refused(String why) {
        return new RpcError(METHOD, why);
    }

    /** Returns the error for parameters that cannot be used. */
    static RpcError parameters(String why) {
        return new RpcError(PARAMETERS, why);
    }

    /** Returns the error for a question that could not be answered. */
    static RpcError failed(String why) {
        return new RpcError(SERVER, why);
    }

    /** Returns the error for a contract's call that has failed. If the contract has refused it, what it says is the data. */
    static RpcError ofContract(String why) {
        return Refusal.data(why)
                .map(data -> new RpcError(
                        REVERTED,
                        "execution reverted",
                        Optional.of("0x" + HexFormat.of().formatHex(data))))
                .orElseGet(() -> failed(why));
    }

    /** Returns what a contract has said, in hex. */
    Optional<String> data() {
        return data;
    }

    /** Returns the number of this kind of error in JSON-RPC. */
    int code() {
        return code;
    }

    /** Returns the text that the caller sees. */
    String text() {
        return String.valueOf(getMessage());
    }
}
