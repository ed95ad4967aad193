package org.morphogen.gateway.history;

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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transactions that were relayed, in memory and in a file each. Secret; thread-safe. */
public final class SentStore {
    private static final Logger LOG = LoggerFactory.getLogger(SentStore.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MOST = 4096;
    private static final long MOST_FILE_BYTES = 64 << 20;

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
            return Files.size(file) > MOST_FILE_BYTES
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

    /** Adds a transaction as the newest, or begins anew with it. The oldest goes if there are too many. */
    synchronized void add(Transaction transaction, boolean accepted, OptionalLong sentAt) {
        Comparator<SentTransaction> order = Comparator.comparingLong(SentTransaction::sequence);
        long sequence =
                all.values().stream().max(order).map(SentTransaction::sequence).orElse(0L) + 1;
        put(SentTransaction.of(transaction, sequence, accepted, sentAt), true);
        if (all.size() > MOST) {
            remove(Collections.min(all.values(), order).transaction().hash());
        }
    }

    /** Notes the progress of a search, unless the transaction was sent again or removed meanwhile. */
    synchronized void update(SentTransaction sent, boolean isWorthKeeping) {
        if (find(sent.transaction().hash())
                .filter(known -> known.sequence() == sent.sequence())
                .isPresent()) {
            put(sent, isWorthKeeping);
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

    synchronized void remove(Bytes32 hash) {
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
