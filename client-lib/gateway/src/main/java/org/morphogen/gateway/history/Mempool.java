package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.base.Suppliers;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.blocks.Transaction;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.head.ChainId;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Keeps the user's pending transactions in step with the relay's mempool. A question shows the relay that the sender is
 * online, so it is asked only for a request whose answer depends on it, never in the background. Thread-safe.
 */
public final class Mempool {
    /** A transaction counts for this number of blocks without a question. Private relays hide it for that long. */
    private static final int GRACE_BLOCKS = 25;
    /** Long enough for two new circuits of Tor. A later answer counts for the next request. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);

    private static final int MAX_ANSWERS = 4096;
    /** Bounds on the transactions that run before a call. Their data may be that of one transaction of the largest size. */
    private static final int MAX_EARLIER = 16;

    private static final int MAX_EARLIER_CHARS = 300_000;

    private final SentStore sent;
    private final PendingTransactions pending;
    private final Optional<Relay> relay;
    private final ChainId chainId;
    private final CachedNonces nonces;
    /** Kept so that polling repeats no question. */
    private final Recent<Question, Supplier<Boolean>> answers = new Recent<>(MAX_ANSWERS);

    private record Question(Bytes32 transaction, Bytes32 block) {}

    /** Returns an account's nonce if it is known without a lookup. */
    public interface CachedNonces {
        Optional<BigInteger> of(Address account, BlockInfo block);
    }

    public Mempool(
            SentStore sent, PendingTransactions pending, Optional<Relay> relay, ChainId chainId, CachedNonces nonces) {
        this.nonces = nonces;
        this.sent = sent;
        this.pending = pending;
        this.relay = relay;
        this.chainId = chainId;
    }

    /** Returns the pending nonce of a sender who has {@code nonce} at this block. */
    public BigInteger nextNonce(String sender, BigInteger nonce, BlockInfo block) throws InterruptedException {
        awaitRelay(() -> {
            var _ = sent.nextNonce(sender, nonce, one -> check(one, block));
        });
        BigInteger free = sent.nextNonce(sender, nonce, block);
        // The questions end at the first that fails, so they may not have reached the transaction with this nonce.
        sent.withNonce(sender, free).ifPresent(one -> dropIfExpired(one, block));
        return free;
    }

    /** Returns a sender's first transactions that have not been found in this block or before it. Asks nobody. */
    public List<JsonNode> missingFrom(BlockInfo block, String sender) {
        List<Transaction> missing = sent.all().stream()
                .filter(one -> one.isLive(block)
                        && !one.isFoundBy(block)
                        && one.transaction().sender().equals(sender))
                .filter(one -> sent.isPending(one, block))
                .map(SentTransaction::transaction)
                .sorted(Comparator.comparing(Transaction::nonce))
                .limit(MAX_EARLIER)
                .toList();
        List<JsonNode> first = new ArrayList<>();
        int chars = 0;
        for (Transaction one : missing) {
            JsonNode json = one.json();
            chars += json.toString().length();
            if (chars > MAX_EARLIER_CHARS) {
                break;
            }
            first.add(json);
        }
        return first;
    }

    /** Returns a result of eth_getTransactionByHash, or null if it is a transaction which was dropped. */
    public JsonNode unlessDropped(JsonNode found, Optional<BlockInfo> latest) throws InterruptedException {
        Optional<SentTransaction> own =
                found.path("blockHash").isNull() ? sent.find(Hex.hash(found.path("hash"))) : Optional.empty();
        if (own.isEmpty() || latest.isEmpty()) {
            return found;
        }
        if (hasLostNonce(own.get(), latest.get())) {
            var _ = sent.drop(own.get());
            return NullNode.getInstance();
        }
        awaitRelay(() -> {
            var _ = check(own.get(), latest.get());
        });
        return sent.isPending(own.get(), latest.get()) ? found : NullNode.getInstance();
    }

    /**
     * Returns whether the sender's nonce has moved on without a transaction, as by an authorization that somebody else
     * has sent (EIP-7702). A lookup for this would show the parties that the wallet waits for a transaction.
     */
    private boolean hasLostNonce(SentTransaction one, BlockInfo block) {
        return one.outcome().isEmpty()
                && one.searched().equals(Optional.of(block))
                && nonces.of(Address.parse(one.transaction().sender()), block)
                        .filter(nonce -> nonce.compareTo(one.transaction().nonce()) > 0)
                        .isPresent();
    }

    /** Drops a transaction if that is due. Returns whether to go on with the sender's next one. */
    private boolean check(SentTransaction one, BlockInfo block) {
        long age = one.age(block);
        dropIfExpired(one, block);
        if (one.submission().isDropped() || one.isSettled() || age > SentTransaction.MAX_PENDING_BLOCKS) {
            return false;
        }
        return age <= GRACE_BLOCKS
                || relay.filter(node -> node.hasGot(one)).isEmpty()
                || sharedAnswer(one, block).get();
    }

    private void dropIfExpired(SentTransaction one, BlockInfo block) {
        if (!one.submission().isDropped() && !one.isSettled() && one.age(block) > SentTransaction.MAX_PENDING_BLOCKS) {
            var _ = pending.drop(one, "was not mined in " + SentTransaction.MAX_PENDING_BLOCKS + " blocks");
        }
    }

    private synchronized Supplier<Boolean> sharedAnswer(SentTransaction one, BlockInfo block) {
        Question question = new Question(one.transaction().hash(), block.hash());
        return answers.find(question).orElseGet(() -> answers.add(question, Suppliers.memoize(() -> ask(one))));
    }

    private boolean ask(SentTransaction one) {
        Optional<JsonNode> answer = relay.flatMap(node -> node.lookUp(one, chainId));
        if (answer.filter(JsonNode::isNull).isPresent()) {
            var _ = pending.drop(one, "is unknown to the relay, which has dropped or replaced it");
            return false;
        }
        return answer.isPresent();
    }

    /** A relay that is late changes nothing, as one that fails. */
    private static void awaitRelay(Runnable questions) throws InterruptedException {
        var _ = Thread.ofVirtual().name("mempool").start(questions).join(MAX_WAIT);
    }
}
