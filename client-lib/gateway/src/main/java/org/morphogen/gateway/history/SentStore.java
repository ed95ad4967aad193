package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.morphogen.gateway.blocks.Transaction;
import org.morphogen.gateway.disk.Leftovers;
import org.morphogen.gateway.disk.PrivateFolder;
import org.morphogen.gateway.history.SentTransaction.Submission;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the transactions that the user has sent, in memory and in one file each. Holds data that could identify the
 * user. Thread-safe.
 */
public final class SentStore {
    private static final Logger LOG = LoggerFactory.getLogger(SentStore.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_TRANSACTIONS = 4096;
    /** Bounds the transactions with their receipts, as JSON. One of them may have megabytes of data or logs. */
    private static final long MAX_BYTES = 32 << 20;

    private static final long MAX_FILE_BYTES = 64 << 20;
    /**
     * Each of the user's mined transactions is stored with its block. Together, the stored blocks may list this many
     * transaction hashes (about 20 mainnet blocks' worth). Beyond that limit, the oldest blocks are dropped.
     */
    private static final int MAX_KEPT_HASHES = 8192;
    /** The limit on stored blocks counts their transaction hashes. Each header counts as this number of hashes. */
    private static final int HEADER_HASHES = 64;

    private final Path folder;
    private final Map<Bytes32, SentTransaction> all = new HashMap<>();
    private final Map<Bytes32, Long> sizes = new HashMap<>();
    private final long maxBytes;

    /** Loads the stored transactions from the folder, if it exists. Unreadable files are skipped and left in place. */
    public SentStore(Path folder) {
        this(folder, MAX_BYTES);
    }

    SentStore(Path folder, long maxBytes) {
        this.folder = folder;
        this.maxBytes = maxBytes;
        if (Files.notExists(folder)) {
            return;
        }
        Leftovers.removeUnfinished(folder);
        int damaged = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.json")) {
            for (Path file : files) {
                Optional<SentTransaction> sent = read(file);
                sent.ifPresent(one -> {
                    all.put(one.transaction().hash(), one);
                    sizes.put(one.transaction().hash(), file.toFile().length());
                });
                damaged += sent.isEmpty() ? 1 : 0;
            }
        } catch (IOException e) {
            LOG.warn(
                    "The transactions in {} cannot be read: {}",
                    folder,
                    e.getClass().getSimpleName());
        }
        if (damaged > 0) {
            LOG.warn(
                    "{} files in {} are damaged. Their transactions are searched like those of others.",
                    damaged,
                    folder);
        }
    }

    /**
     * Copies a chain's transactions from another store. A wallet uses that of the default id while it does not know
     * its chain. Those that name no chain are copied only into an empty store.
     */
    public synchronized void adopt(SentStore other, long chainId) {
        String own = Hex.of(chainId);
        String unnamed = all.isEmpty() ? own : "";
        for (SentTransaction one : other.all()) {
            if (!all.containsKey(one.transaction().hash())
                    && one.transaction().json().path("chainId").asText(unnamed).equals(own)) {
                put(one, true);
            }
        }
        trim();
    }

    private static Optional<SentTransaction> read(Path file) {
        try {
            return Files.size(file) > MAX_FILE_BYTES
                    ? Optional.empty()
                    : Optional.of(SentTransaction.parse(JSON.readTree(Files.readAllBytes(file))));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    synchronized Optional<SentTransaction> find(Bytes32 hash) {
        return Optional.ofNullable(all.get(hash));
    }

    synchronized List<SentTransaction> all() {
        return List.copyOf(all.values());
    }

    /** Returns the last transaction that was accepted with this sender and nonce, which replaces the others. */
    synchronized Optional<SentTransaction> withNonce(String sender, BigInteger nonce) {
        return all.values().stream()
                .filter(one -> one.accepted()
                        && one.transaction().nonce().equals(nonce)
                        && one.transaction().sender().equals(sender))
                .max(Comparator.comparingLong(SentTransaction::sequence));
    }

    /** Returns whether an unmined transaction is probably still in the mempool. */
    boolean isPending(SentTransaction one, BlockInfo block) {
        return withNonce(one.transaction().sender(), one.transaction().nonce())
                .filter(last -> last.transaction().hash().equals(one.transaction().hash()) && last.isLive(block))
                .isPresent();
    }

    /** Returns the lowest nonce, starting at {@code nonce}, that none of the sender's pending transactions uses. */
    BigInteger nextNonce(String sender, BigInteger nonce, BlockInfo block) {
        BigInteger next = nonce;
        while (withNonce(sender, next).filter(one -> one.isLive(block)).isPresent()) {
            next = next.add(BigInteger.ONE);
        }
        return next;
    }

    /**
     * Returns the number of the block with this hash, if that block contains one of the user's transactions or a
     * replacement for one.
     */
    synchronized Optional<Long> numberOfBlock(Bytes32 hash) {
        return all.values().stream()
                .filter(one -> one.outcome().isPresent())
                .flatMap(one -> one.searched().stream())
                .filter(block -> block.hash().equals(hash))
                .map(BlockInfo::number)
                .findFirst();
    }

    /**
     * Looks up a block among those stored with the user's mined transactions, and returns its JSON (transaction hashes
     * only). Ignores blocks that could still be reorged out. Makes no network request.
     */
    synchronized Optional<JsonNode> settledBlock(Bytes32 hash) {
        return all.values().stream()
                .filter(one ->
                        one.isSettled() && one.searched().orElseThrow().hash().equals(hash))
                .flatMap(one -> one.block().stream())
                .findFirst();
    }

    /** Records a transaction that is about to be sent; false if it is already stored. Evicts the oldest when full. */
    synchronized boolean add(Transaction transaction, OptionalLong now) {
        if (all.containsKey(transaction.hash())) {
            return false;
        }
        put(SentTransaction.of(transaction, nextSequence(), now), true);
        trim();
        return true;
    }

    /** Forgets the oldest transactions beyond the limits, but never the newest. For bytes, settled ones go first. */
    private void trim() {
        Comparator<SentTransaction> oldestFirst = Comparator.comparingLong(SentTransaction::sequence);
        while (all.size() > MAX_TRANSACTIONS) {
            remove(Collections.min(all.values(), oldestFirst).transaction().hash());
        }
        long newest = nextSequence() - 1;
        Predicate<SentTransaction> isNeeded = one -> !one.isSettled() || one.sequence() == newest;
        Comparator<SentTransaction> order = Comparator.comparing(isNeeded::test).thenComparing(oldestFirst);
        while (countedBytes(isNeeded) > maxBytes) {
            remove(Collections.min(all.values(), order).transaction().hash());
        }
    }

    /**
     * A needed transaction counts for at most half of the limit. Otherwise a contract could evict it with its logs, and
     * the parties would see the search for its hash.
     */
    private long countedBytes(Predicate<SentTransaction> isNeeded) {
        long bytes = 0;
        for (Map.Entry<Bytes32, SentTransaction> one : all.entrySet()) {
            long size = sizes.getOrDefault(one.getKey(), 0L);
            bytes += isNeeded.test(one.getValue()) ? Math.min(size, maxBytes / 2) : size;
        }
        return bytes;
    }

    /** Records that a node accepted the transaction, which now replaces earlier ones with the same nonce. */
    synchronized void accept(Transaction transaction, OptionalLong now, String relay) {
        add(transaction, now);
        SentTransaction known = find(transaction.hash()).orElseThrow();
        long height = now.orElse(known.submission().height());
        put(known.with(new Submission(nextSequence(), true, height, relay, false)), true);
    }

    /** Marks a transaction as dropped; false if it was resent, removed or marked meanwhile. */
    synchronized boolean drop(SentTransaction sent) {
        Optional<SentTransaction> known =
                sameSubmission(sent).filter(one -> !one.submission().isDropped());
        known.ifPresent(one -> put(one.with(one.submission().dropped()), true));
        return known.isPresent();
    }

    private Optional<SentTransaction> sameSubmission(SentTransaction sent) {
        return find(sent.transaction().hash()).filter(known -> known.sequence() == sent.sequence());
    }

    /** Removes a transaction that a node has rejected, unless another submission of that transaction was accepted. */
    synchronized void refuse(Bytes32 hash) {
        if (find(hash).filter(SentTransaction::accepted).isEmpty()) {
            remove(hash);
        }
    }

    private long nextSequence() {
        return all.values().stream().mapToLong(SentTransaction::sequence).max().orElse(0) + 1;
    }

    /** Saves the progress of the search for a transaction, unless the transaction was resent or removed meanwhile. */
    synchronized void update(SentTransaction sent, boolean shouldPersist) {
        Optional<SentTransaction> known = sameSubmission(sent);
        if (known.isPresent()) {
            put(sent.with(known.get().submission()), shouldPersist);
            if (sent.block().isPresent()) {
                forgetOldBlocks();
                trim();
            }
        }
    }

    private void forgetOldBlocks() {
        int hashes = 0;
        for (SentTransaction one : all.values().stream()
                .filter(some -> some.block().isPresent())
                .sorted(Comparator.comparingLong(SentTransaction::sequence).reversed())
                .toList()) {
            hashes += HEADER_HASHES
                    + one.block().orElseThrow().path("transactions").size();
            if (hashes > MAX_KEPT_HASHES) {
                put(one.withoutBlock(), true);
            }
        }
    }

    private void put(SentTransaction sent, boolean shouldPersist) {
        all.put(sent.transaction().hash(), sent);
        sizes.computeIfAbsent(
                sent.transaction().hash(), _ -> 2L * sent.transaction().raw().length);
        try {
            if (shouldPersist && sent.sentAt().isPresent()) {
                byte[] json = JSON.writeValueAsBytes(sent.json());
                sizes.put(sent.transaction().hash(), (long) json.length);
                PrivateFolder.write(file(sent.transaction().hash()), json);
            }
        } catch (IOException e) {
            LOG.warn(
                    "A transaction cannot be kept in {}, so it is forgotten at a restart: {}",
                    folder,
                    e.getClass().getSimpleName());
        }
    }

    private void remove(Bytes32 hash) {
        all.remove(hash);
        sizes.remove(hash);
        try {
            Files.deleteIfExists(file(hash));
        } catch (IOException e) {
            LOG.warn("A file in {} cannot be deleted: {}", folder, e.getClass().getSimpleName());
        }
    }

    private Path file(Bytes32 hash) {
        return folder.resolve(hash.hex() + ".json");
    }
}
