package org.morphogen.coordinator.feed.recording;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.BlockHeaderReader;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.http.PrintableText;

/**
 * Reads recorded blocks from a file with one JSON object on each line. Each block is read on request. Not thread-safe.
 */
final class RecordedBlockReader implements AutoCloseable {
    private final Path path;
    private final RandomAccessFile file;
    private final LineIndex lines;

    private RecordedBlockReader(Path path, RandomAccessFile file, LineIndex lines) {
        this.path = path;
        this.file = file;
        this.lines = lines;
    }

    /** Opens a file of recorded blocks; fails with SETTINGS_INVALID if it does not exist. */
    static RecordedBlockReader open(Path path) {
        if (!Files.isRegularFile(path)) {
            throw FailureReason.SETTINGS_INVALID.because("recorded blocks: " + path + " is not a file.");
        }
        try {
            RandomAccessFile file = new RandomAccessFile(path.toFile(), "r");
            return new RecordedBlockReader(path, file, LineIndex.of(file));
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /** Finds the blocks that were added since; returns false if another file has taken the place of this one. */
    boolean readOn() {
        long there = path.toFile().length();
        try {
            if (file.length() < there) {
                return false;
            }
            lines.readOn();
            return true;
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /** Returns how many lines have an end, and so stay as they are. */
    int wholeLines() {
        return lines.whole();
    }

    int count() {
        return lines.count();
    }

    /**
     * Returns the header of the block in line {@code index}, counted from 0, without its transactions and withdrawals;
     * empty for a blank line.
     */
    Optional<BlockHeader> header(int index) {
        return read(index, parser -> {
            BlockHeaderReader reader = new BlockHeaderReader(parser);
            // Stops reading as soon as the header is known. The rest of the line is much longer.
            while (!reader.hasPosition() && parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                reader.read(name);
            }
            return reader.header();
        });
    }

    /** Returns what the block in line {@code index}, counted from 0, changed; empty for a blank line. */
    Optional<BlockChanges> changes(int index) {
        return read(index, RecordedLine::read);
    }

    /** Creates the failure to throw if a line of the file cannot be used. */
    MorphogenException invalid(int index, String why, @Nullable Throwable cause) {
        return FailureReason.REQUEST_INVALID
                .because("recorded blocks: " + path + " line " + (index + 1) + ": " + why + ".")
                .with("line", Integer.toString(index + 1))
                .causedBy(cause);
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    private interface LineReader<T> {
        T read(JsonParser parser) throws IOException;
    }

    private <T> Optional<T> read(int index, LineReader<T> reader) {
        try (JsonParser parser = Json.FACTORY.createParser(lines.line(index))) {
            @Nullable JsonToken first = parser.nextToken();
            if (first == null) {
                return Optional.empty();
            }
            if (first != JsonToken.START_OBJECT) {
                throw new InvalidJsonException("is not a JSON object");
            }
            return Optional.of(reader.read(parser));
        } catch (JsonEOFException e) {
            throw invalid(index, "is truncated; if it is the last line, remove it or record again", e);
        } catch (InvalidJsonException e) {
            throw invalid(index, String.valueOf(e.getMessage()), e);
        } catch (JacksonException e) {
            throw invalid(index, "is not JSON: " + PrintableText.of(e.getOriginalMessage()), e);
        } catch (CharConversionException e) {
            throw invalid(index, "is not JSON: " + PrintableText.of(e.getMessage()), e);
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    private static MorphogenException unreadable(Path path, IOException broken) {
        return FailureReason.STORAGE_FAILED
                .because("recorded blocks: cannot read " + path + ".")
                .causedBy(broken);
    }
}
