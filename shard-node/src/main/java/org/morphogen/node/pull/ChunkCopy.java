package org.morphogen.node.pull;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.server.part.ChunkParts;

/**
 * A chunk on this node's disk as it is in its snapshot, whole or in parts.
 *
 * @param arriving how far it has come, if it is being downloaded
 * @param unfinished the file that it is downloaded into
 * @param complete the file that it is in once it is whole
 */
public record ChunkCopy(ChunkParts parts, Optional<ArrivingChunk> arriving, Path unfinished, Path complete) {
    /** Returns which parts are here; empty if there is nothing of the chunk. */
    public Optional<PartList> list() {
        if (arriving.isPresent()) {
            return arriving.map(ArrivingChunk::list);
        }
        if (!Files.exists(complete)) {
            return Optional.empty();
        }
        BitSet all = new BitSet();
        all.set(0, parts.count());
        return Optional.of(PartList.newBuilder()
                .setPresent(ByteString.copyFrom(all.toByteArray()))
                .build());
    }

    /** Reads a part; empty if it is not here. Fails with REQUEST_INVALID or STORAGE_FAILED. */
    public Optional<byte[]> read(int part) {
        parts.require(part);
        // A chunk that has just become whole has left the unfinished file.
        return arriving.filter(chunk -> chunk.has(part))
                .flatMap(chunk -> readIfThere(unfinished, part))
                .or(() -> readIfThere(complete, part));
    }

    private Optional<byte[]> readIfThere(Path file, int part) {
        try {
            return Optional.of(parts.read(file, part));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw StorageFailures.failed("read", file, e);
        }
    }
}
