package org.morphogen.coordinator.following.archive;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.recording.ArchivedHeader;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * A file of packed blocks, one after the other in the order in which they came, so replaced ones are there too. {@code
 * zcat} makes a file of recorded blocks of it. May be read while one thread writes.
 */
final class ArchiveFile {
    private final Path path;

    ArchiveFile(Path path) {
        this.path = path;
    }

    /** A whole packed block, and where it begins. */
    private record Place(long at, ArchivedHeader header) {
        long end() {
            return at + header.bytes();
        }
    }

    /** Returns the headers of all blocks, in their order. */
    List<ArchivedHeader> headers() throws IOException {
        try (RandomAccessFile file = open("r")) {
            return places(file).stream().map(Place::header).toList();
        }
    }

    /** Returns the last block that has this parent; empty if there is none. */
    Optional<CompressedBlock> childOf(Bytes32 parentHash) throws IOException {
        try (RandomAccessFile file = open("r")) {
            Optional<Place> last = places(file).reversed().stream()
                    .filter(place -> place.header().parentHash().equals(parentHash))
                    .findFirst();
            return last.isPresent() ? Optional.of(read(file, last.get())) : Optional.empty();
        }
    }

    /** Adds a block, and returns when it is on the disk. If that fails, the file is as before. */
    void add(CompressedBlock block) throws IOException {
        try (RandomAccessFile file = open("rw")) {
            long end = file.length();
            try {
                file.seek(end);
                file.write(block.bytes());
                file.getFD().sync();
            } catch (IOException e) {
                file.setLength(end);
                throw e;
            }
        }
    }

    /**
     * Cuts off what a crash has left of a block at the end: only the last one can be unfinished, because each is on the
     * disk before the next.
     */
    void repair() throws IOException {
        try (RandomAccessFile file = open("rw")) {
            List<Place> places = new ArrayList<>(places(file));
            if (!places.isEmpty() && !isWhole(file, places.getLast())) {
                places.removeLast();
            }
            file.setLength(places.isEmpty() ? 0 : places.getLast().end());
        }
    }

    Instant lastWritten() throws IOException {
        return Files.getLastModifiedTime(path).toInstant();
    }

    void delete() throws IOException {
        Files.deleteIfExists(path);
    }

    private RandomAccessFile open(String mode) throws IOException {
        return new RandomAccessFile(path.toFile(), mode);
    }

    private static boolean isWhole(RandomAccessFile file, Place place) throws IOException {
        try {
            read(file, place).changes();
            return true;
        } catch (MorphogenException e) {
            return false;
        }
    }

    private static CompressedBlock read(RandomAccessFile file, Place place) throws IOException {
        byte[] bytes = new byte[place.header().bytes()];
        file.seek(place.at());
        file.readFully(bytes);
        return CompressedBlock.parse(bytes);
    }

    /** Finds all blocks. Searches for the next header byte by byte where a file is damaged. */
    private static List<Place> places(RandomAccessFile file) throws IOException {
        List<Place> places = new ArrayList<>();
        long length = file.length();
        long at = 0;
        while (at + ArchivedHeader.LENGTH <= length) {
            Optional<Place> place = placeAt(file, at).filter(found -> found.end() <= length);
            place.ifPresent(places::add);
            at = place.map(Place::end).orElse(at + 1);
        }
        return places;
    }

    private static Optional<Place> placeAt(RandomAccessFile file, long at) throws IOException {
        byte[] header = new byte[ArchivedHeader.LENGTH];
        file.seek(at);
        file.readFully(header);
        return ArchivedHeader.read(header).map(read -> new Place(at, read));
    }
}
