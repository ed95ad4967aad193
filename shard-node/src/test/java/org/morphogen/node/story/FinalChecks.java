package org.morphogen.node.story;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.epoch.EpochSettings;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.epoch.LiveSegment;
import org.morphogen.snapshot.ChunkId;

/** Checks of a node's final state, when nothing acts on it any more. */
final class FinalChecks {
    /**
     * How much the log may exceed the deltas that it must keep: a file of which only the end is needed, and the frames
     * of records.
     */
    private static final long LOG_SLACK = 128 << 10;

    private final Story story;
    private final SimulatedNode node;
    private final EpochSettings settings;

    FinalChecks(Story story, SimulatedNode node, EpochSettings settings) {
        this.story = story;
        this.node = node;
        this.settings = settings;
    }

    /** @param leader sends further blocks */
    void check(Leader leader) throws InterruptedException {
        EpochTimeline epochs = node.store().epochs();
        require(epochs.head().epoch().equals(story.model().head()), "the head is wrong");
        for (LiveChunk chunk : node.chunks()) {
            requireMerged(chunk);
            story.model().window().forEach(epoch -> requireExact(chunk.id(), epoch));
        }
        requireShortLog();
        int appended = 0;
        while (appended <= settings.windowEpochs() + 1) {
            appended += leader.append() ? 1 : 0;
        }
        story.sleepUntilIdle();
        for (Epoch forgotten : story.model().forgotten()) {
            require(epochs.pin(forgotten.digest()).isEmpty(), forgotten + " is still in memory");
        }
    }

    private void requireShortLog() {
        boolean complete = node.chunks().size() == node.assigned().size();
        long needed = story.loggedSince(story.model().window().getFirst().number());
        require(
                !complete || logBytes() <= needed + Math.max(settings.logBytes().orElseThrow(), LOG_SLACK),
                "the log has " + logBytes() + " bytes, " + needed + " of which are needed");
    }

    private long logBytes() {
        try (Stream<Path> files = Files.list(node.path())) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void requireMerged(LiveChunk chunk) {
        int segments = chunk.geometry().usedSegments(chunk.bytes());
        for (int index = 0; index < segments; index++) {
            LiveSegment segment = chunk.segment(index);
            long stamp = segment.startReading();
            boolean merged = segment.isAtEpoch(node.store().epochs().head());
            segment.stopReading(stamp);
            require(merged, "segment " + index + " of " + chunk.id() + " was not merged");
        }
    }

    private void requireExact(ChunkId id, Epoch epoch) {
        try (EpochTimeline.Pin pin = node.store().epochs().pin(epoch.number(), epoch.mark())) {
            Bytes32 found = node.store().digest(id, pin.epoch()).orElseThrow();
            require(found.equals(story.model().digest(epoch, id)), id + " differs at " + epoch);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
