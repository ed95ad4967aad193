package org.morphogen.gateway;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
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

    private final Path folder;

    CodeStore(Path folder) {
        this.folder = folder;
        try {
            // Earlier releases left it open.
            if (Files.exists(folder)) {
                PrivateFolder.create(folder);
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be closed to other users: {}",
                    folder,
                    e.getClass().getSimpleName());
        }
    }

    /** Returns the code with this hash, if it is at hand. */
    Optional<byte[]> find(Bytes32 hash) {
        if (hash.equals(AccountLeaf.NO_CODE)) {
            return Optional.of(new byte[0]);
        }
        try {
            Path file = file(hash);
            return Files.exists(file)
                    ? Optional.of(Files.readAllBytes(file))
                            .filter(code -> Keccak256.of(code).equals(hash))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Keeps code. If that fails, it is looked up again next time. */
    void add(byte[] code) {
        try {
            PrivateFolder.create(folder);
            Path written = Files.createTempFile(folder, "new", ".code");
            Files.write(written, code);
            DurableFile.moveUnsynced(written, file(Keccak256.of(code)));
        } catch (IOException e) {
            LOG.warn("Code cannot be kept in {}: {}", folder, e.getClass().getSimpleName());
        }
    }

    private Path file(Bytes32 hash) {
        return folder.resolve(hash.hex() + ".code");
    }
}
