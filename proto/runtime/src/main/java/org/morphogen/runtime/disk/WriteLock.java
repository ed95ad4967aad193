package org.morphogen.runtime.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.morphogen.failure.FailureReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lock that keeps two commands from writing the same folder. The system ends the lock of a process that dies. */
public final class WriteLock implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WriteLock.class);

    private final Path file;
    private final FileChannel channel;

    private WriteLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Takes the lock.
     *
     * @param file is there as long as the lock is held
     * @param target what is written, for the message
     * @throws org.morphogen.failure.MorphogenException CHANGE_IN_PROGRESS if another command has the lock
     */
    public static WriteLock take(Path file, Path target) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            // Checks that the file still exists: another command, which was just ending, may have deleted it after it
            // was
            // opened here and before it was locked.
            if (channel.tryLock() != null && Files.exists(file)) {
                return new WriteLock(file, channel);
            }
        } catch (OverlappingFileLockException e) {
            LOG.debug("{} is locked by this process", file, e);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        throw FailureReason.CHANGE_IN_PROGRESS.because("out: another command is writing " + target + ".");
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(file);
        }
    }
}
