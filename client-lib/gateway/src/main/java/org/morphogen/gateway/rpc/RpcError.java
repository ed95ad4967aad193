package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serial;
import java.util.Optional;

/** An error that a caller gets instead of a result. It must not be logged: a contract's or a relay's words may be in it. */
public final class RpcError extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private static final int PARSE = -32700;
    private static final int REQUEST = -32600;
    private static final int METHOD = -32601;
    private static final int PARAMETERS = -32602;
    private static final int SERVER = -32000;

    private final int code;
    private final String text;
    private final transient Optional<JsonNode> data;

    private RpcError(int code, String text, Optional<JsonNode> data) {
        super("JSON-RPC error " + code, null, false, false);
        this.code = code;
        this.text = text;
        this.data = data;
    }

    /** Returns the error for text that is no JSON. */
    public static RpcError unreadable() {
        return unreadable("The request is no JSON.");
    }

    /** Returns the error for text that is not parsed. */
    static RpcError unreadable(String why) {
        return new RpcError(PARSE, why, Optional.empty());
    }

    /** Returns the error for JSON that is no request. */
    public static RpcError noRequest(String why) {
        return new RpcError(REQUEST, why, Optional.empty());
    }

    /** Returns the error for a method that is not answered, in the words that libraries look for before they try another. */
    public static RpcError refused(String method, String why) {
        String name = method.matches("[a-z0-9]{1,16}_\\w{1,48}") ? method : "that was asked for";
        return new RpcError(
                METHOD, "the method " + name + " does not exist/is not available: " + why, Optional.empty());
    }

    /** Returns the error for parameters that cannot be used. */
    public static RpcError parameters(String why) {
        return new RpcError(PARAMETERS, why, Optional.empty());
    }

    /** Returns the error for a question that could not be answered. */
    public static RpcError failed(String why) {
        return new RpcError(SERVER, why, Optional.empty());
    }

    /** Passes on the member {@code error} of another program's reply. */
    public static RpcError of(JsonNode error) {
        return new RpcError(
                error.path("code").asInt(SERVER),
                error.path("message").asText(),
                Optional.ofNullable(error.get("data")));
    }

    /** Returns the number of this kind of error in JSON-RPC. */
    public int code() {
        return code;
    }

    /** Returns the text that the caller sees. */
    public String text() {
        return text;
    }

    /** Returns what else the caller gets, such as the data of a revert. */
    public Optional<JsonNode> data() {
        return data;
    }
}
