package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.disk.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The compressed change lists on this coordinator's disk, a file for each. Files are not synced, since a block would
 * wait for that: one that a power failure has damaged is noticed when it is read. Disk errors are never thrown.
 * Thread-safe.
 */
final class ChangeListFolder {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeListFolder.class);
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{64})-([0-9a-f]{64})\\.gz");

    private final Path folder;

    /** The lists by their block's hash, in the order in which they came. It also has those that could not be written. */
    private final SequencedMap<Bytes32, ListId> lists = new LinkedHashMap<>();

    private boolean failed;

    /** Opens the folder, which is created with its first list. */
    ChangeListFolder(Path folder) {
        this.folder = folder;
        if (Files.isDirectory(folder)) {
            try (Stream<Path> files = Files.list(folder)) {
                files.sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
                        .map(file -> NAME.matcher(file.getFileName().toString()))
                        .filter(Matcher::matches)
                        .forEach(name -> note(new ListId(Bytes32.parse(name.group(1)), Bytes32.parse(name.group(2)))));
            } catch (IOException | UncheckedIOException e) {
                report(e);
            }
        }
    }

    synchronized Optional<ListId> find(Bytes32 blockHash) {
        return Optional.ofNullable(lists.get(blockHash));
    }

    synchronized boolean has(ListId id) {
        return id.equals(lists.get(id.blockHash()));
    }

    /** Keeps a list, which then counts as the newest. */
    synchronized void put(ListId id, ByteString packed) {
        note(id);
        Path next = folder.resolve("next");
        try {
            Files.createDirectories(folder);
            Files.write(next, packed.toByteArray());
            DurableFile.moveUnsynced(next, file(id));
            failed = false;
        } catch (IOException e) {
            report(e);
        }
    }

    private synchronized void note(ListId id) {
        ListId other = lists.putLast(id.blockHash(), id);
        if (other != null && !other.equals(id)) {
            delete(other);
        }
    }

    /** Returns a list; empty if its file is missing or damaged, and then it is forgotten. */
    Optional<ByteString> read(ListId id) {
        if (!has(id)) {
            return Optional.empty();
        }
        try {
            ByteString packed = UnsafeByteOperations.unsafeWrap(Files.readAllBytes(file(id)));
            if (id.names(packed)) {
                return Optional.of(packed);
            }
            LOG.warn("{} is damaged; requesting it from other coordinators", file(id));
        } catch (IOException e) {
            LOG.debug("{} cannot be read", file(id), e);
        }
        remove(id);
        return Optional.empty();
    }

    /** Deletes all lists but the stated ones, and the newest of the others. */
    synchronized void keepOnly(Set<ListId> stated, int others) {
        lists.sequencedValues().reversed().stream()
                .filter(id -> !stated.contains(id))
                .skip(others)
                .toList()
                .forEach(this::remove);
    }

    private synchronized void remove(ListId id) {
        lists.remove(id.blockHash(), id);
        delete(id);
    }

    private void delete(ListId id) {
        try {
            Files.deleteIfExists(file(id));
        } catch (IOException e) {
            report(e);
        }
    }

    private synchronized void report(Exception e) {
        if (!failed) {
            LOG.warn("Cannot keep change lists in {}; a restart loses them: {}", folder, e.toString());
        }
        failed = true;
    }

    private Path file(ListId id) {
        return folder.resolve(id.blockHash().hex() + "-" + id.digest().hex() + ".gz");
    }
}
