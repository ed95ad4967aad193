package org.morphogen.coordinator.health.condition;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.morphogen.coordinator.generation.publication.ClosingGap;
import org.morphogen.coordinator.generation.records.PartyRecords;
import org.morphogen.protocol.v1.CatchUp;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.server.cluster.CatchUpText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures how generations catch up, and logs those that take long. Not thread-safe. */
final class CatchUpWatch {

    private static final Logger LOG = LoggerFactory.getLogger(CatchUpWatch.class);
    private static final Duration FIRST_LOG = Duration.ofSeconds(30);
    private static final Duration BETWEEN_LOGS = Duration.ofMinutes(5);

    private final Map<Long, Run> runs = new HashMap<>();

    /** Notes the heads, and returns the progress of those that are behind. */
    List<CatchUp> update(ObservedParty party, Instant now) {
        long served = party.view().getServing().getGeneration();
        Map<Long, Long> staged = stagedBlocks(party, served);
        runs.keySet().removeIf(generation -> generation != served && !staged.containsKey(generation));
        List<CatchUp> all = new ArrayList<>();
        if (party.blocksBehind().isPresent() && party.stalled().isEmpty()) {
            progress(served, party.headBlock(), party.newestBlock().orElseThrow(), now)
                    .ifPresent(all::add);
        }
        staged.forEach((generation, block) ->
                progress(generation, block, party.headBlock(), now).ifPresent(all::add));
        return all;
    }

    /** A staged generation has a recorded head once it is loaded, and moves with its slowest node. */
    private static Map<Long, Long> stagedBlocks(ObservedParty party, long served) {
        Map<Long, Long> heads = party.records().map(PartyRecords::heads).orElse(Map.of());
        return party.statuses().stream()
                .flatMap(status -> status.getGenerationsList().stream())
                .filter(held ->
                        held.getGeneration() > served && held.hasHead() && heads.containsKey(held.getGeneration()))
                .collect(Collectors.toMap(
                        GenerationStatus::getGeneration, held -> held.getHead().getBlockNumber(), Math::min));
    }

    /** Notes the head of one generation; empty unless it is behind. */
    Optional<CatchUp> progress(long generation, long block, long target, Instant now) {
        if (target - block <= ProblemChecks.MAX_BLOCKS_BEHIND) {
            Run ended = runs.remove(generation);
            if (ended != null && ended.logged) {
                LOG.info("Generation {} has caught up, at block {}", generation, block);
            }
            return Optional.empty();
        }
        Run run = runs.computeIfAbsent(generation, _ -> new Run(block, now));
        long done = Math.max(0, block - run.firstBlock);
        CatchUp progress = CatchUp.newBuilder()
                .setGeneration(generation)
                .setBlock(block)
                .setTargetBlock(target)
                .setPercent((int) (100 * done / (done + target - block)))
                .setMinutesLeft(run.gap.minutes(target - block, TimeUnit.MILLISECONDS.toNanos(now.toEpochMilli())))
                .build();
        run.log(progress, now);
        return Optional.of(progress);
    }

    private static final class Run {
        private final long firstBlock;
        private final ClosingGap gap = new ClosingGap();
        private Instant nextLog;
        private boolean logged;

        Run(long firstBlock, Instant now) {
            this.firstBlock = firstBlock;
            this.nextLog = now.plus(FIRST_LOG);
        }

        void log(CatchUp progress, Instant now) {
            if (!now.isBefore(nextLog)) {
                LOG.info("Catching up: {}", CatchUpText.of(progress));
                nextLog = now.plus(BETWEEN_LOGS);
                logged = true;
            }
        }
    }
}
