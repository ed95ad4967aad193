package org.morphogen.coordinator.cluster.otherparty;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.protocol.v1.OtherPartyRecord;
import org.morphogen.runtime.disk.ChecksummedFile;
import org.morphogen.runtime.disk.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the other party's hosts on this machine, where they outlast a loss of ZooKeeper's records. */
public record HostFile(Path file) implements HostStore {
    private static final Logger LOG = LoggerFactory.getLogger(HostFile.class);

    public static HostFile in(Path snapshots) {
        return new HostFile(snapshots.resolve(".other-party-hosts"));
    }

    @Override
    public Optional<OtherPartyRecord> read() {
        return ChecksummedFile.read(file).flatMap(HostFile::parse);
    }

    /** Returns the file for a process beside the coordinator that writes it. */
    public HostStore readOnly() {
        return () -> read();
    }

    static Optional<OtherPartyRecord> parse(byte[] bytes) {
        try {
            return Optional.of(OtherPartyRecord.parseFrom(bytes))
                    .filter(record -> record.getList().getHostsCount() > 0);
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    @Override
    public void write(OtherPartyRecord record) {
        try {
            DurableFile.createFolders(file.toAbsolutePath().resolveSibling(""));
            ChecksummedFile.write(file, record.toByteArray());
        } catch (IOException e) {
            // The party's status tells of a full disk.
            LOG.debug("The other party's hosts will be stored later", e);
        }
    }
}
