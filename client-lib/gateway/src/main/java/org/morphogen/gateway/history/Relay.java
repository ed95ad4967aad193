package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigInteger;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.Transaction;
import org.morphogen.gateway.blocks.UpstreamFailure;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** Sends the user's transactions, and remembers them. Thread-safe. */
public record Relay(Node node, SentStore sent, Supplier<Optional<BlockInfo>> latest) {
    /** So many blocks, some three hours, a transaction counts as pending. Nodes drop one after about that time. */
    static final int PENDING_BLOCKS = 1024;

    /** How geth, reth, Nethermind and Besu refuse a transaction that they have already. */
    private static final Pattern IN_POOL = Pattern.compile("(?i)already ?known|\\bknown transaction");

    /** Answers with a result or an error; fails with a MorphogenException if it does neither. */
    public interface Node {
        JsonNode reply(String method, Object... parameters);
    }

    /** Answers eth_sendRawTransaction. A refusal has the node's own code and words. */
    public JsonNode send(byte[] raw) {
        Optional<Transaction> transaction = Transaction.parse(raw);
        OptionalLong now = latest.get().stream().mapToLong(BlockInfo::number).findFirst();
        // Before it is sent: it may be mined although no reply comes.
        boolean isNew = transaction.isPresent() && sent.add(transaction.get(), now);
        JsonNode reply = reply(raw);
        boolean isTaken = reply.has("result");
        boolean isInPool = IN_POOL.matcher(reply.at("/error/message").asText()).find();
        if (isTaken || isInPool) {
            transaction.ifPresent(one -> sent.accept(one, now));
        } else if (isNew) {
            transaction.ifPresent(one -> sent.refuse(one.hash()));
        }
        if (!isTaken) {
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

    /** Returns the nonce that follows on an account's pending transactions. */
    public BigInteger nextNonce(String sender, BigInteger nonce, BlockInfo block) {
        Set<BigInteger> used = sent.all().stream()
                .filter(one ->
                        isRecent(one, block) && one.transaction().sender().equals(sender))
                .map(one -> one.transaction().nonce())
                .collect(Collectors.toSet());
        BigInteger next = nonce;
        while (used.contains(next)) {
            next = next.add(BigInteger.ONE);
        }
        return next;
    }

    /** Returns whether a node would still have this transaction in its pool, if it is in no block. */
    static boolean isRecent(SentTransaction one, BlockInfo block) {
        long age = one.age(block);
        return one.accepted() && !one.isSettled() && age <= PENDING_BLOCKS && age >= -BlockRange.ALIGNED;
    }
}
