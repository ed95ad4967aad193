package org.morphogen.coordinator.admin.cli.admin;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.ChunkReplicas;
import org.morphogen.protocol.v1.DigestsPart;
import org.morphogen.protocol.v1.DigestsStart;
import org.morphogen.protocol.v1.ReplicaDigest;
import org.morphogen.snapshot.ChunkId;

/** The JSON document that {@code admin digests} prints. Its field names are stable: fields are added, never renamed. */
final class DigestReport {
    private static final int SHA256_DIGITS = 64;

    private DigestReport() {}

    /**
     * The digests of all chunks that a party serves, at one epoch.
     *
     * @param allChunks a digest of the whole party: SHA-256 of the chunks' {@link Chunk#line lines}, each with a line
     *     break; empty if some chunk has no digest
     * @param chunks ordered by table, way and index
     */
    record Digests(
            int party,
            long generation,
            String snapshotDigest,
            long epoch,
            String epochDigest,
            long blockNumber,
            String blockHash,
            String allChunks,
            List<Chunk> chunks) {

        /**
         * Whether all nodes returned a digest for each of their chunks, and replicas of a chunk returned the same one.
         */
        boolean agree() {
            return chunks.stream().flatMap(chunk -> chunk.replicas().stream()).allMatch(Replica::agrees);
        }
    }

    /**
     * The digest of one chunk, and what each node that should hold the chunk returned.
     *
     * @param file name of the chunk's file in a snapshot
     * @param sha256 digest of its rows; empty if replicas differ, or none returned a digest
     */
    record Chunk(String file, String sha256, List<Replica> replicas) {
        /** Returns the line that {@code sha256sum} would print for the chunk; it has dashes if there is no digest. */
        String line() {
            return (sha256.isEmpty() ? "-".repeat(SHA256_DIGITS) : sha256) + "  " + file;
        }
    }

    /**
     * What one node that should hold a chunk returned.
     *
     * @param sha256 the node's digest of the chunk; empty if it returned none
     * @param agrees whether the node returned the same digest as all others that returned one
     * @param problem why the node returned no digest
     */
    record Replica(String node, String sha256, boolean agrees, String problem) {}

    /**
     * Combines the messages in which a coordinator sent the digests; fails with UNAVAILABLE if some chunks are missing.
     */
    static Digests of(List<DigestsPart> parts) {
        List<ChunkReplicas> received = new ArrayList<>();
        DigestsStart start = DigestsStart.getDefaultInstance();
        for (DigestsPart part : parts) {
            switch (part.getPartCase()) {
                case START -> start = part.getStart();
                case CHUNK -> received.add(part.getChunk());
                case PART_NOT_SET -> {}
            }
        }
        if (received.size() != start.getChunks() || received.isEmpty()) {
            throw FailureReason.UNAVAILABLE.because(
                    "The coordinator sent the digests of only " + received.size() + " chunks.");
        }
        List<Chunk> chunks = received.stream()
                .sorted((a, b) -> id(a).compareTo(id(b)))
                .map(DigestReport::chunk)
                .toList();
        return new Digests(
                start.getParty(),
                start.getGeneration(),
                hex(start.getSnapshotDigest()),
                start.getEpoch().getEpoch(),
                hex(start.getEpoch().getDigest()),
                start.getEpoch().getBlockNumber(),
                "0x" + hex(start.getEpoch().getBlockHash()),
                all(chunks),
                chunks);
    }

    private static ChunkId id(ChunkReplicas chunk) {
        return new ChunkId(
                chunk.getChunk().getTable(),
                chunk.getChunk().getWay(),
                chunk.getChunk().getIndex());
    }

    private static Chunk chunk(ChunkReplicas received) {
        List<ByteString> different = received.getReplicasList().stream()
                .map(ReplicaDigest::getSha256)
                .filter(sha256 -> !sha256.isEmpty())
                .distinct()
                .toList();
        boolean agreed = different.size() == 1;
        return new Chunk(
                id(received).fileName(),
                agreed ? hex(different.getFirst()) : "",
                received.getReplicasList().stream()
                        .map(replica -> new Replica(
                                replica.getNodeId(),
                                hex(replica.getSha256()),
                                agreed && !replica.getSha256().isEmpty(),
                                replica.getProblem()))
                        .toList());
    }

    private static String all(List<Chunk> chunks) {
        boolean whole = chunks.stream().noneMatch(chunk -> chunk.sha256().isEmpty());
        String lines = chunks.stream().map(chunk -> chunk.line() + "\n").collect(Collectors.joining());
        return whole ? Sha256.of(lines.getBytes(StandardCharsets.UTF_8)).hex() : "";
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
