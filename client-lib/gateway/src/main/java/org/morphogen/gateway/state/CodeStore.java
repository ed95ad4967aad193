package org.morphogen.gateway.state;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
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

    private static final int MAX_BYTES_IN_MEMORY = 16 << 20;

    private final Path folder;
    private final Cache<Bytes32, byte[]> inMemory = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MAX_BYTES_IN_MEMORY)
            .weigher((Bytes32 _, byte[] code) -> code.length)
            .build();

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
        Optional<byte[]> code = Optional.ofNullable(inMemory.getIfPresent(hash)).or(() -> read(hash));
        code.ifPresent(found -> inMemory.put(hash, found));
        return code;
    }

    private Optional<byte[]> read(Bytes32 hash) {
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

    /** Keeps code, and returns its hash. If the disk fails, it is looked up again after a restart. */
    Bytes32 add(byte[] code) {
        Bytes32 hash = Keccak256.of(code);
        if (find(hash).isEmpty()) {
            inMemory.put(hash, code);
            write(hash, code);
        }
        return hash;
    }

    private void write(Bytes32 hash, byte[] code) {
        try {
            PrivateFolder.create(folder);
            Path written = Files.createTempFile(folder, "new", ".code");
            Files.write(written, code);
            DurableFile.moveUnsynced(written, file(hash));
        } catch (IOException e) {
            LOG.warn("Code cannot be kept in {}: {}", folder, e.getClass().getSimpleName());
        }
    }

    private Path file(Bytes32 hash) {
        return folder.resolve(hash.hex() + ".code");
    }
}
