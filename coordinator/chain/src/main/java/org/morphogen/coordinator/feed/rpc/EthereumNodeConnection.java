package org.morphogen.coordinator.feed.rpc;

import com.fasterxml.jackson.core.JacksonException;
import com.google.common.collect.Comparators;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.rpc.RpcReplyReader.ResultReader;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.http.DirectHttp;
import org.morphogen.transport.http.EthereumNodeHttp;
import org.morphogen.transport.http.EthereumNodeUrl;
import org.morphogen.transport.http.PrintableText;
import org.morphogen.transport.http.ReplyTooLargeException;

/**
 * Sends JSON-RPC requests to an execution client. Replies are parsed while they arrive, up to a size limit. Every
 * failure has the reason UNAVAILABLE and states what to check.
 */
public final class EthereumNodeConnection implements AutoCloseable {
    private static final int OK = 200;
    private static final int FORBIDDEN = 403;
    private static final String PORT_ADVICE =
            "Check that it is running and that the URL points to its JSON-RPC port, usually 8545.";

    /** A client that takes longer for a few headers hangs, and a spare must take over long before wallets refuse the head. */
    private static final Duration MAX_BRIEF_TIME = Duration.ofSeconds(10);

    private final EthereumNodeUrl url;
    private final FeedLimits limits;
    private final DirectHttp transport;

    public EthereumNodeConnection(EthereumNodeUrl url, FeedLimits limits) {
        this.url = url;
        this.limits = limits;
        this.transport = new DirectHttp(limits.requestTime());
    }

    /**
     * Sends several calls in one request; returns the answers in the order of the calls. All results must have the same
     * type.
     */
    public <T> List<RpcAnswer<T>> ask(List<RpcCall> calls, ResultReader<T> results) throws InterruptedException {
        return ask(calls, results, limits.requestTime());
    }

    /** Does the same for calls that cost the execution client next to nothing, and so gives up sooner. */
    public <T> List<RpcAnswer<T>> askBriefly(List<RpcCall> calls, ResultReader<T> results) throws InterruptedException {
        return ask(calls, results, Comparators.min(limits.requestTime(), MAX_BRIEF_TIME));
    }

    private <T> List<RpcAnswer<T>> ask(List<RpcCall> calls, ResultReader<T> results, Duration time)
            throws InterruptedException {
        EthereumNodeHttp http = new EthereumNodeHttp(url, time, EthereumNodeHttp.Encoding.IDENTITY, transport);
        try {
            return http.post(RpcCall.body(calls), limits.replyBytes(), (status, body) -> {
                requireOk(status);
                return RpcReplyReader.read(body, calls.size(), results);
            });
        } catch (IOException | RuntimeException e) {
            throw failure(e, time);
        }
    }

    /** Sends one call. */
    public <T> RpcAnswer<T> ask(RpcCall call, ResultReader<T> result) throws InterruptedException {
        return ask(List.of(call), result).getFirst();
    }

    /** Creates a failure that states what the execution client did, and adds general advice on what to check. */
    public MorphogenException unavailable(String did, @Nullable Throwable cause) {
        return unavailable(
                did,
                "Check that it is running and reachable, accepts JSON-RPC batches and serves"
                        + " debug_traceBlockByHash or debug_traceBlockByNumber (geth: --http.api eth,debug,web3,"
                        + " and a --rpc.batch-request-limit of "
                        + RpcCall.MAX_BATCH_CALLS + " or more).",
                cause);
    }

    /**
     * Creates a failure that states what the execution client did, and adds this advice, which must be a full sentence.
     */
    public MorphogenException unavailable(String did, String advice, @Nullable Throwable cause) {
        return FailureReason.UNAVAILABLE
                .because("execution client " + url + " " + did + ". " + advice)
                .causedBy(cause);
    }

    /** Returns the execution client's address, without the parts that may be secret. */
    @Override
    public String toString() {
        return url.toString();
    }

    @Override
    public void close() {
        transport.close();
    }

    private void requireOk(int status) {
        if (status == FORBIDDEN) {
            throw unavailable(
                    "answered with HTTP status " + FORBIDDEN,
                    "geth rejects unknown host names: add this one to its allowlist, as in --http.vhosts localhost,"
                            + url.target().getHost() + ".",
                    null);
        }
        if (status != OK) {
            throw unavailable("answered with HTTP status " + status, PORT_ADVICE, null);
        }
    }

    private MorphogenException failure(Exception failed, Duration time) {
        return switch (failed) {
            case MorphogenException known -> known;
            case HttpTimeoutException late -> unavailable("did not answer within " + time.toMillis() + " ms", late);
            case ReplyTooLargeException large -> unavailable("sent an unusable reply: " + large.getMessage(), large);
            case InvalidJsonException bad -> unavailable("sent an unusable reply: " + bad.getMessage(), bad);
            case JacksonException broken ->
                unavailable(
                        "sent malformed JSON: " + PrintableText.of(broken.getOriginalMessage()), PORT_ADVICE, broken);
            case ConnectException refused ->
                unavailable(
                        "did not complete the request: cannot connect",
                        "Check that it is running and reachable at that host and port (geth: --http).",
                        refused);
            case IOException lost ->
                unavailable(
                        "did not complete the request: the connection was closed",
                        "Check that it and any proxy in front of it are running.",
                        lost);
            default -> unavailable("sent a reply that could not be processed", failed);
        };
    }
}
