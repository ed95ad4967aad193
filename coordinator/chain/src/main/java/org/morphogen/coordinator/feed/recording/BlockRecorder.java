package org.morphogen.coordinator.feed.recording;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;

/**
 * Records the blocks of a feed with storage slots and reorganisations, usually in a file that {@link RecordedFeed} can
 * replay. After a failure, the file contains all blocks that were recorded completely.
 */
public final class BlockRecorder {
    /** How many blocks a reorganisation can replace. */
    public static final int WINDOW = 256;

    private final BlockFeed feed;
    private final Duration wait;
    private final Consumer<BlockInfo> recorded;

    /** Keeps what blocks changed. */
    public interface Sink {
        void add(BlockChanges block) throws IOException;
    }

    /**
     * Creates a recorder for the blocks of a feed.
     *
     * @param wait how long to wait for each next block
     * @param recorded receives each block that is written
     */
    public BlockRecorder(BlockFeed feed, Duration wait, Consumer<BlockInfo> recorded) {
        this.feed = feed;
        this.wait = wait;
        this.recorded = recorded;
    }

    /**
     * Records the blocks after {@code base}, until block number {@code upTo} is written or no block comes within the
     * time to wait.
     *
     * @param file the file to create; must not exist yet
     * @return the newest block of the recorded chain; {@code base} if there was none
     * @throws MorphogenException SETTINGS_INVALID if the file exists; STORAGE_FAILED if it cannot be written;
     *     UNAVAILABLE if the chain is reorganised deeper than 256 blocks; and any failure of the feed
     */
    public BlockInfo record(BlockInfo base, long upTo, Path file) throws InterruptedException {
        try (OutputStream out = new BufferedOutputStream(
                Files.newOutputStream(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
            return record(new ArrayList<>(List.of(base)), upTo, lines(out));
        } catch (FileAlreadyExistsException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("recorded blocks: " + file + " already exists; specify a new file.")
                    .causedBy(e);
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("recorded blocks: cannot write " + file + ".")
                    .causedBy(e);
        }
    }

    /**
     * Resumes a file after its last block, like {@link #record}. A line that was cut off by a crash is removed.
     *
     * @throws MorphogenException REQUEST_INVALID if the file has no block; otherwise as {@link #record}
     */
    public BlockInfo resume(long upTo, Path file) throws InterruptedException {
        try {
            removeUnfinishedLine(file);
            List<BlockInfo> window = newestBlocks(file);
            try (OutputStream out = new BufferedOutputStream(
                    Files.newOutputStream(file, StandardOpenOption.APPEND, StandardOpenOption.WRITE))) {
                return record(window, upTo, lines(out));
            }
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("recorded blocks: cannot write " + file + ".")
                    .causedBy(e);
        }
    }

    private static void removeUnfinishedLine(Path file) throws IOException {
        try (RandomAccessFile lines = new RandomAccessFile(file.toFile(), "rw")) {
            long end = lines.length();
            while (end > 0) {
                lines.seek(end - 1);
                if (lines.read() == '\n') {
                    break;
                }
                end--;
            }
            lines.setLength(end);
        }
    }

    /** Returns the newest blocks of the recorded chain, oldest first, without those that a reorganisation has undone. */
    private static List<BlockInfo> newestBlocks(Path file) {
        List<BlockInfo> chain = new ArrayList<>();
        try (RecordedBlockReader blocks = RecordedBlockReader.open(file)) {
            for (int line = Math.max(0, blocks.count() - 2 * WINDOW); line < blocks.count(); line++) {
                blocks.header(line).ifPresent(header -> {
                    while (!chain.isEmpty() && !header.isChildOf(chain.getLast())) {
                        chain.removeLast();
                    }
                    chain.add(header.block());
                });
            }
        }
        if (chain.isEmpty()) {
            throw FailureReason.REQUEST_INVALID.because(
                    "recorded blocks: " + file + " has no blocks. Remove it to start a new recording.");
        }
        return new ArrayList<>(chain.subList(Math.max(0, chain.size() - WINDOW), chain.size()));
    }

    /**
     * Records the blocks after the last one of {@code window}, until block number {@code upTo} or until no block comes
     * within the time to wait.
     *
     * @param window the newest blocks of the recorded chain, oldest first, at least one; is kept up to date
     * @return the newest block of the recorded chain
     * @throws MorphogenException UNAVAILABLE if the chain is reorganised deeper than the window; and any failure of the
     *     feed
     */
    public BlockInfo record(List<BlockInfo> window, long upTo, Sink to) throws IOException, InterruptedException {
        while (window.getLast().number() < upTo) {
            switch (feed.next(window, ChangeScope.ACCOUNTS_AND_SLOTS, wait)) {
                case FeedStep.Append(BlockChanges changes) -> {
                    to.add(changes);
                    window.add(changes.block());
                    if (window.size() > WINDOW) {
                        window.removeFirst();
                    }
                    recorded.accept(changes.block());
                }
                case FeedStep.Undo(BlockInfo last) ->
                    window.subList(window.indexOf(last) + 1, window.size()).clear();
                case FeedStep.TooDeep(String why) ->
                    throw FailureReason.UNAVAILABLE.because(
                            "The recording cannot continue: " + why + ". Start a new one.");
                case FeedStep.Nothing _ -> {
                    return window.getLast();
                }
            }
        }
        return window.getLast();
    }

    private static Sink lines(OutputStream out) {
        return changes -> {
            try (JsonGenerator line = Json.FACTORY.createGenerator(out)) {
                line.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
                BlockChangesWriter.write(line, changes);
                line.writeRaw('\n');
            }
            // Whoever follows the file meanwhile finds whole blocks.
            out.flush();
        };
    }
}
