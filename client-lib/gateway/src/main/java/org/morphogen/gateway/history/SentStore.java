package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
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
import org.morphogen.gateway.blocks.Transaction;
import org.morphogen.gateway.disk.PrivateFolder;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transactions that were relayed, in memory and in a file each. Secret; thread-safe. */
public final class SentStore {
    private static final Logger LOG = LoggerFactory.getLogger(SentStore.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_TRANSACTIONS = 4096;
    private static final long MAX_FILE_BYTES = 64 << 20;
    /** The newest transactions keep their blocks while those have so many transactions together: some 20 of mainnet. */
    private static final int MAX_KEPT_HASHES = 8192;
    /** A block's other fields take the room of so many hashes. */
    private static final int HEADER_HASHES = 64;

    private final Path folder;
    private final Map<Bytes32, SentTransaction> all = new HashMap<>();

    /** Reads the folder, if it is there. Files that cannot be read stay as they are. */
    public SentStore(Path folder) {
        this.folder = folder;
        if (Files.notExists(folder)) {
            return;
        }
        int damaged = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.json")) {
            for (Path file : files) {
                Optional<SentTransaction> sent = read(file);
                sent.ifPresent(one -> all.put(one.transaction().hash(), one));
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

    /** Returns the number of the block with this hash, if one of the transactions is in it. */
    synchronized Optional<Long> numberOfBlock(Bytes32 hash) {
        return all.values().stream()
                .filter(one -> one.outcome().isPresent())
                .flatMap(one -> one.searched().stream())
                .filter(block -> block.hash().equals(hash))
                .map(BlockInfo::number)
                .findFirst();
    }

    /** Returns the block with this hash, if it is kept with a transaction that is deep in the chain. */
    synchronized Optional<JsonNode> settledBlock(Bytes32 hash) {
        return all.values().stream()
                .filter(one ->
                        one.isSettled() && one.searched().orElseThrow().hash().equals(hash))
                .flatMap(one -> one.block().stream())
                .findFirst();
    }

    /** Adds a transaction that is about to be sent; false if it is there. The oldest goes if there are too many. */
    synchronized boolean add(Transaction transaction, OptionalLong now) {
        if (all.containsKey(transaction.hash())) {
            return false;
        }
        put(SentTransaction.of(transaction, nextSequence(), now), true);
        if (all.size() > MAX_TRANSACTIONS) {
            remove(Collections.min(all.values(), Comparator.comparingLong(SentTransaction::sequence))
                    .transaction()
                    .hash());
        }
        return true;
    }

    /** Notes that the relay has taken a transaction, which makes it the newest. */
    synchronized void accept(Transaction transaction, OptionalLong now) {
        add(transaction, now);
        put(find(transaction.hash()).orElseThrow().accepted(nextSequence(), now), true);
    }

    /** Forgets a transaction that the relay has refused, unless it has taken it from another request. */
    synchronized void refuse(Bytes32 hash) {
        if (find(hash).filter(SentTransaction::accepted).isEmpty()) {
            remove(hash);
        }
    }

    private long nextSequence() {
        return all.values().stream().mapToLong(SentTransaction::sequence).max().orElse(0) + 1;
    }

    /** Notes the progress of a search, unless the transaction was sent again or removed meanwhile. */
    synchronized void update(SentTransaction sent, boolean isWorthKeeping) {
        if (find(sent.transaction().hash())
                .filter(known -> known.sequence() == sent.sequence())
                .isPresent()) {
            put(sent, isWorthKeeping);
            if (sent.block().isPresent()) {
                forgetOldBlocks();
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

    private void put(SentTransaction sent, boolean isWorthKeeping) {
        all.put(sent.transaction().hash(), sent);
        try {
            if (isWorthKeeping && sent.sentAt().isPresent()) {
                PrivateFolder.write(file(sent.transaction().hash()), JSON.writeValueAsBytes(sent.json()));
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
