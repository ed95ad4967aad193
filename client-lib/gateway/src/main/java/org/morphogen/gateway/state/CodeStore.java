package org.morphogen.gateway.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.morphogen.gateway.disk.PrivateFolder;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.server.disk.DurableFile;
import org.morphogen.trie.AccountLeaf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches contract bytecode by code hash, in memory and on disk. Files never expire, since they are content-addressed.
 * Thread-safe.
 */
final class CodeStore {
    private static final Logger LOG = LoggerFactory.getLogger(CodeStore.class);

    private static final int MAX_BYTES_IN_MEMORY = 16 << 20;
    /** Memory limit if there is no disk cache. It must fit the bytecode of up to 5,000 preloaded contracts. */
    private static final int MAX_BYTES_WITHOUT_FOLDER = 64 << 20;

    private final Optional<Path> folder;
    /**
     * Bytecode by hash, evicted in FIFO order. The servers see which preloaded code is downloaded again, so LRU
     * eviction would reveal which contracts the user calls.
     */
    private final SequencedMap<Bytes32, byte[]> inMemory = new LinkedHashMap<>();

    private int bytesInMemory;

    /** Creates a bytecode cache that persists in {@code folder}, or only in memory if no folder is given. */
    CodeStore(Optional<Path> folder) {
        this.folder = folder;
        try {
            // Restrict the folder to its owner: earlier releases left it readable by other users.
            if (folder.isPresent() && Files.exists(folder.get())) {
                PrivateFolder.create(folder.get());
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be closed to other users: {}",
                    folder.orElseThrow(),
                    e.getClass().getSimpleName());
        }
    }

    /** Returns the bytecode with this hash, if it is cached. */
    Optional<byte[]> find(Bytes32 hash) {
        if (hash.equals(AccountLeaf.NO_CODE)) {
            return Optional.of(new byte[0]);
        }
        return inMemory(hash).or(() -> folder.flatMap(in -> read(in, hash)).map(code -> remember(hash, code)));
    }

    private synchronized Optional<byte[]> inMemory(Bytes32 hash) {
        return Optional.ofNullable(inMemory.get(hash));
    }

    private synchronized byte[] remember(Bytes32 hash, byte[] code) {
        bytesInMemory += inMemory.put(hash, code) == null ? code.length : 0;
        while (bytesInMemory > (folder.isPresent() ? MAX_BYTES_IN_MEMORY : MAX_BYTES_WITHOUT_FOLDER)) {
            bytesInMemory -= inMemory.pollFirstEntry().getValue().length;
        }
        return code;
    }

    private static Optional<byte[]> read(Path folder, Bytes32 hash) {
        try {
            Path file = file(folder, hash);
            return Files.exists(file)
                    ? Optional.of(Files.readAllBytes(file))
                            .filter(code -> Keccak256.of(code).equals(hash))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Caches bytecode and returns its hash. If the disk write fails, the code is fetched again after a restart. */
    Bytes32 add(byte[] code) {
        Bytes32 hash = Keccak256.of(code);
        if (find(hash).isEmpty()) {
            remember(hash, code);
            folder.ifPresent(in -> write(in, hash, code));
        }
        return hash;
    }

    private static void write(Path folder, Bytes32 hash, byte[] code) {
        try {
            PrivateFolder.create(folder);
            Path written = Files.createTempFile(folder, "new", ".code");
            Files.write(written, code);
            DurableFile.moveUnsynced(written, file(folder, hash));
        } catch (IOException e) {
            LOG.warn("Code cannot be kept in {}: {}", folder, e.getClass().getSimpleName());
        }
    }

    private static Path file(Path folder, Bytes32 hash) {
        return folder.resolve(hash.hex() + ".code");
    }

    /** Returns whether a file's name marks it as cached bytecode. The cache folder may also hold unrelated files. */
    static boolean isCodeFile(Path file) {
        return String.valueOf(file.getFileName()).matches("([0-9a-f]{64}|new[0-9]+)\\.code");
    }
}
