package org.morphogen.coordinator.generation.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.runtime.disk.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file on this coordinator's disk that contains the last cluster view. With it clients find the party's nodes while
 * ZooKeeper is unreachable or has lost its data. Not thread-safe.
 */
final class ViewFile {
    private static final Logger LOG = LoggerFactory.getLogger(ViewFile.class);

    /** The checksum is a Protobuf field that no view has, so a file with it and one without it are told apart. */
    private static final int CHECKSUM_FIELD = 2047;

    private final Path file;
    private boolean failed;

    ViewFile(Path file) {
        this.file = file;
    }

    /** Returns the stored cluster view; empty if there is none or it cannot be read. */
    Optional<ClusterView> read() {
        try {
            return Files.exists(file) ? Optional.of(decode(Files.readAllBytes(file))) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("Cannot read the last view in {}; it is needed only while ZooKeeper does not have it", file, e);
            return Optional.empty();
        }
    }

    /** Stores a cluster view. A failing disk is logged only once, because everything else works without the file. */
    void write(ClusterView view) {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        try {
            Files.write(next, encode(view));
            DurableFile.moveUnsynced(next, file);
            failed = false;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn("Cannot store the view in {}: {}", file, e.toString());
            }
            failed = true;
        }
    }

    private static byte[] encode(ClusterView view) {
        ByteString bytes = view.toByteString();
        return checksumOf(bytes).concat(bytes).toByteArray();
    }

    private static ClusterView decode(byte[] stored) throws IOException {
        ByteString all = ByteString.copyFrom(stored);
        ByteString view = all.substring(Math.min(all.size(), CodedOutputStream.computeFixed32Size(CHECKSUM_FIELD, 0)));
        if (all.startsWith(checksumOf(view))) {
            return ClusterView.parseFrom(view);
        }
        // An earlier release's file has no unknown field, and a power loss can leave an empty one.
        ClusterView unchecked = ClusterView.parseFrom(all);
        if (all.isEmpty() || !unchecked.getUnknownFields().asMap().isEmpty()) {
            throw new IOException("The file does not match its checksum.");
        }
        return unchecked;
    }

    private static ByteString checksumOf(ByteString view) {
        CRC32C crc = new CRC32C();
        crc.update(view.asReadOnlyByteBuffer());
        return UnknownFieldSet.newBuilder()
                .addField(
                        CHECKSUM_FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addFixed32((int) crc.getValue())
                                .build())
                .build()
                .toByteString();
    }
}
