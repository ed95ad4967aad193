package org.morphogen.coordinator.feed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.snapshot.BlockInfo;

/** Returns steps that a test has given, one after the other, and nothing after the last. */
public class ScriptedFeed implements BlockFeed {
    private final List<FeedStep> steps;

    public ScriptedFeed(List<FeedStep> steps) {
        this.steps = new ArrayList<>(steps);
    }

    @Override
    public FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait) throws InterruptedException {
        return steps.isEmpty() ? new FeedStep.Nothing() : steps.removeFirst();
    }

    @Override
    public void close() {}
}
