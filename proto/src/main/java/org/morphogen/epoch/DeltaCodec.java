package org.morphogen.epoch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.DeltaHeaderMessage;
import org.morphogen.protocol.v1.DeltaMessage;
import org.morphogen.protocol.v1.DeltaPieceMessage;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.OverflowChangeMessage;
import org.morphogen.protocol.v1.PieceDigestMessage;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * Converts deltas and epochs to protobuf messages and back. Reading fails with IllegalArgumentException, naming the
 * field. Stateless.
 */
public final class DeltaCodec {
    private DeltaCodec() {}

    public static DeltaMessage write(Delta delta) {
        var message = DeltaMessage.newBuilder().setHeader(write(delta.header())).setOverflow(write(delta.overflow()));
        new TreeMap<>(delta.pieces()).values().forEach(piece -> message.addPieces(write(piece)));
        return message.build();
    }

    /**
     * Reads a delta of the matrix that {@code manifest} describes. Checks each piece on its own, but not against the
     * header.
     */
    public static Delta read(DeltaMessage message, Manifest manifest) {
        return read(message.getHeader(), message.getOverflow(), message.getPiecesList(), manifest);
    }

    /** Reads a delta whose parts came separately, as {@link #read(DeltaMessage, Manifest)} does. */
    public static Delta read(
            DeltaHeaderMessage header,
            OverflowChangeMessage overflow,
            List<DeltaPieceMessage> pieces,
            Manifest manifest) {
        // Reads the pieces first, so that their errors are reported before those of the header.
        List<DeltaPiece> read =
                pieces.stream().map(piece -> read(piece, manifest)).toList();
        return Delta.of(read(header), read(overflow), read);
    }

    public static DeltaHeaderMessage write(DeltaHeader header) {
        var message = DeltaHeaderMessage.newBuilder()
                .setParentDigest(bytes(header.parentDigest()))
                .setEpoch(header.number())
                .setBlockNumber(header.block().number())
                .setBlockHash(bytes(header.block().hash()))
                .setParentHash(bytes(header.parentHash()))
                .setStateRoot(bytes(header.block().stateRoot()))
                .setOverflow(bytes(header.overflow()));
        header.pieces().forEach(piece -> message.addPieces(write(piece.chunk(), piece.sha256())));
        return message.build();
    }

    public static DeltaHeader read(DeltaHeaderMessage message) {
        return new DeltaHeader(
                bytes32("parent_digest", message.getParentDigest()),
                message.getEpoch(),
                new BlockInfo(
                        message.getBlockNumber(),
                        bytes32("block_hash", message.getBlockHash()),
                        bytes32("state_root", message.getStateRoot())),
                bytes32("parent_hash", message.getParentHash()),
                bytes32("overflow", message.getOverflow()),
                message.getPiecesList().stream()
                        .map(piece -> new DeltaPieceDigest(
                                read(piece.getChunk()), bytes32("pieces.sha256", piece.getSha256())))
                        .toList());
    }

    /** Writes a chunk and its digest. */
    public static PieceDigestMessage write(ChunkId chunk, Bytes32 sha256) {
        return PieceDigestMessage.newBuilder()
                .setChunk(write(chunk))
                .setSha256(bytes(sha256))
                .build();
    }

    public static EpochBinding write(Epoch epoch) {
        return EpochBinding.newBuilder()
                .setEpoch(epoch.number())
                .setBlockNumber(epoch.block().number())
                .setBlockHash(bytes(epoch.block().hash()))
                .setStateRoot(bytes(epoch.block().stateRoot()))
                .setDigest(bytes(epoch.digest()))
                .setOverflow(bytes(epoch.overflow()))
                .build();
    }

    public static Epoch read(EpochBinding message) {
        return new Epoch(
                message.getEpoch(),
                bytes32("digest", message.getDigest()),
                new BlockInfo(
                        message.getBlockNumber(),
                        bytes32("block_hash", message.getBlockHash()),
                        bytes32("state_root", message.getStateRoot())),
                bytes32("overflow", message.getOverflow()));
    }

    /** Writes what a delta changes in the overflow. */
    public static OverflowChangeMessage write(OverflowChange change) {
        return OverflowChangeMessage.newBuilder()
                .setLeaving(UnsafeByteOperations.unsafeWrap(Overflow.encode(change.leaving())))
                .setEntering(UnsafeByteOperations.unsafeWrap(Overflow.encode(change.entering())))
                .build();
    }

    /** Reads what a delta changes in the overflow. */
    public static OverflowChange read(OverflowChangeMessage message) {
        return new OverflowChange(
                Overflow.entries(message.getLeaving().toByteArray()),
                Overflow.entries(message.getEntering().toByteArray()));
    }

    public static DeltaPieceMessage write(DeltaPiece piece) {
        return DeltaPieceMessage.newBuilder()
                .setChunk(write(piece.chunk()))
                .setEntries(UnsafeByteOperations.unsafeWrap(piece.entries()))
                .build();
    }

    /** Reads the piece of a delta for one chunk. Checks it on its own, but not against the delta's header. */
    public static DeltaPiece read(DeltaPieceMessage message, Manifest manifest) {
        ChunkId chunk = read(message.getChunk());
        Optional<TableManifest> table = manifest.table(chunk.table());
        if (table.isEmpty()) {
            throw new IllegalArgumentException("pieces: no table " + chunk.table());
        }
        return new DeltaPiece(
                chunk, table.get().rowBytes(), message.getEntries().toByteArray());
    }

    /** Returns the chunks for which a delta has pieces. */
    public static Set<ChunkId> chunks(DeltaMessage message) {
        Set<ChunkId> chunks = new HashSet<>();
        message.getPiecesList().forEach(piece -> chunks.add(read(piece.getChunk())));
        return chunks;
    }

    /** Reads 32 bytes. */
    public static Bytes32 bytes32(String field, ByteString bytes) {
        if (bytes.size() != Bytes32.LENGTH) {
            throw new IllegalArgumentException(field + " has " + bytes.size() + " bytes, not " + Bytes32.LENGTH);
        }
        return Bytes32.of(bytes.toByteArray());
    }

    /** Reads the digest of a snapshot; fails with REQUEST_INVALID unless it has 32 bytes. */
    public static Bytes32 snapshotDigest(ByteString bytes) {
        try {
            return bytes32("snapshot_digest", bytes);
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because(e.getMessage() + ".");
        }
    }

    /** Writes 32 bytes. */
    public static ByteString bytes(Bytes32 value) {
        return ByteString.copyFrom(value.bytes());
    }

    public static ChunkRef write(ChunkId chunk) {
        return ChunkRef.newBuilder()
                .setTable(chunk.table())
                .setWay(chunk.way())
                .setIndex(chunk.index())
                .build();
    }

    private static ChunkId read(ChunkRef chunk) {
        return new ChunkId(chunk.getTable(), chunk.getWay(), chunk.getIndex());
    }
}
