package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.morphogen.coordinator.following.tries.BlockApplier;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.ChangeListId;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;

/**
 * Names the change list of a block.
 *
 * @param digest the Keccak-256 of the list's RLP
 */
record ListId(Bytes32 blockHash, Bytes32 digest) {
    /** Returns the id with these parts; empty unless both are hashes. */
    static Optional<ListId> of(ByteString blockHash, ByteString digest) {
        return blockHash.size() == Bytes32.LENGTH && digest.size() == Bytes32.LENGTH
                ? Optional.of(new ListId(Bytes32.of(blockHash.toByteArray()), Bytes32.of(digest.toByteArray())))
                : Optional.empty();
    }

    ChangeListId message() {
        return ChangeListId.newBuilder()
                .setBlockHash(DeltaCodec.bytes(blockHash))
                .setDigest(DeltaCodec.bytes(digest))
                .build();
    }

    /** Whether these compressed bytes are the list. */
    boolean names(ByteString packed) {
        try (InputStream gzip = new GZIPInputStream(packed.newInput())) {
            byte[] rlp = gzip.readNBytes(BlockApplier.MAX_LIST_BYTES + 1);
            return Keccak256.of(rlp).equals(digest)
                    && Arrays.equals(new RlpReader(rlp).list().string(), blockHash.bytes());
        } catch (IOException | RlpException e) {
            return false;
        }
    }
}
