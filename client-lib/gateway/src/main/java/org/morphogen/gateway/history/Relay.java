package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigInteger;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.Transaction;
import org.morphogen.gateway.blocks.UpstreamFailure;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/**
 * Submits the user's transactions, and records them to answer later requests for receipts and pending nonces.
 * Thread-safe.
 */
public record Relay(Node node, SentStore sent, Supplier<Optional<BlockInfo>> latest) {
    /** Matches the errors of geth, reth, Nethermind and Besu for a transaction that is already in their mempool. */
    private static final Pattern IN_POOL = Pattern.compile("(?i)already ?known|\\bknown transaction");

    /**
     * Calls a JSON-RPC endpoint and returns the whole response, whether result or error. Throws MorphogenException if
     * no response arrives.
     */
    public interface Node {
        JsonNode reply(String method, Object... parameters);

        /** Returns a name that tells this relay from those of other runs. It is stored, so it holds no secret. */
        default String id() {
            return "unnamed";
        }
    }

    /** Answers eth_sendRawTransaction. A rejection keeps the execution client's own error code and message. */
    public JsonNode send(byte[] raw) {
        Optional<Transaction> transaction = Transaction.parse(raw);
        OptionalLong now = latest.get().stream().mapToLong(BlockInfo::number).findFirst();
        // Record the transaction before sending it: it may be mined even if no response arrives.
        boolean isNew = transaction.isPresent() && sent.add(transaction.get(), now);
        JsonNode reply = reply(raw);
        boolean isAccepted = reply.has("result");
        boolean isInPool = IN_POOL.matcher(reply.at("/error/message").asText()).find();
        if (isAccepted || isInPool) {
            transaction.ifPresent(one -> sent.accept(one, now, node.id()));
        } else if (isNew) {
            transaction.ifPresent(one -> sent.refuse(one.hash()));
        }
        if (!isAccepted) {
            throw RpcError.of(reply.path("error"));
        }
        return transaction
                .<JsonNode>map(one -> TextNode.valueOf(one.hash().toString()))
                .orElse(reply.path("result"));
    }

    private JsonNode reply(byte[] raw) {
        try {
            return node.reply("eth_sendRawTransaction", Hex.of(raw));
        } catch (MorphogenException e) {
            if (e.facts().containsKey(UpstreamFailure.UNSENT)) {
                ObjectNode refusal = JsonNodeFactory.instance.objectNode();
                refusal.putObject("error").put("message", "--relay: " + e.getMessage());
                return refusal;
            }
            throw RpcError.failed("--relay: " + e.getMessage() + " The transaction may have been sent all the same.");
        }
    }

    /** Returns the lowest nonce, starting at {@code nonce}, that none of the sender's pending transactions uses. */
    public BigInteger nextNonce(String sender, BigInteger nonce, BlockInfo block) {
        return sent.nextNonce(sender, nonce, block);
    }
}
