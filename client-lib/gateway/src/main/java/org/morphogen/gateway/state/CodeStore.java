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

/** Keeps contracts' code in a folder, in files named by its hash, for good: a hash never stands for other code. Thread-safe. */
final class CodeStore {
    private static final Logger LOG = LoggerFactory.getLogger(CodeStore.class);

    private static final int MAX_BYTES_IN_MEMORY = 16 << 20;
    /** Without a folder, the code of the longest list must fit. */
    private static final int MAX_BYTES_WITHOUT_FOLDER = 64 << 20;

    private final Optional<Path> folder;
    /** The oldest goes first, whatever is read: else the wallet's calls would decide which public code is fetched again. */
    private final SequencedMap<Bytes32, byte[]> inMemory = new LinkedHashMap<>();

    private int bytesInMemory;

    /** Without a folder, code is kept in memory alone. */
    CodeStore(Optional<Path> folder) {
        this.folder = folder;
        try {
            // Earlier releases left it open.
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

    /** Returns the code with this hash, if it is at hand. */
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

    /** Keeps code, and returns its hash. If the disk fails, it is looked up again after a restart. */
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

    /** Returns whether a file has a name that this class gives. The folder may be one with the user's own files. */
    static boolean isCodeFile(Path file) {
        return String.valueOf(file.getFileName()).matches("([0-9a-f]{64}|new[0-9]+)\\.code");
    }
}
