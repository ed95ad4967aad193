package org.morphogen.node.generation;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.ChunkId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs memory and disk: reads all data in the background, to find silent corruption while a good copy still exists.
 *
 * <p>Rows in memory are checked against their seals continuously, at a limited rate. That detects bit flips, such as
 * those of DRAM without ECC; the chunk is then reloaded from disk. Chunk files and the delta log are read daily. That detects
 * bit rot and latent sector errors; the chunks are then rewritten from memory. Has a thread of its own.
 */
public final class Scrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long IDLE_MILLIS = 1000;
    private static final Duration BETWEEN_FILE_CHECKS = Duration.ofDays(1);

    private final HeldGenerations generations;
    private final long bytesPerSecond;
    private final Duration betweenFileChecks;
    /** When each generation's files were read last, on the clock of {@link System#nanoTime}. */
    private final Map<Long, Long> readNanos = new HashMap<>();

    private final Thread thread =
            Thread.ofPlatform().name("check-rows").daemon().unstarted(this::run);

    /** Creates a scrubber that reads at the given rate; it does nothing until {@link #start}. */
    public Scrubber(HeldGenerations generations, ByteSize perSecond) {
        this(generations, perSecond, BETWEEN_FILE_CHECKS);
    }

    Scrubber(HeldGenerations generations, ByteSize perSecond, Duration betweenFileChecks) {
        this.generations = generations;
        this.bytesPerSecond = perSecond.bytes();
        this.betweenFileChecks = betweenFileChecks;
    }

    /** Begins to check rows, unless the rate is 0. */
    public void start() {
        if (bytesPerSecond > 0) {
            thread.start();
        }
    }

    private void run() {
        try {
            while (true) {
                long faultsBefore = generations.memoryFaults().count();
                for (long generation : generations.numbers()) {
                    Optional<HeldGeneration> held = generations.find(generation);
                    if (held.isPresent()) {
                        checkAll(held.get(), faultsBefore);
                    }
                }
                readNanos.keySet().removeIf(read -> generations.find(read).isEmpty());
                generations.memoryFaults().retain(generations.numbers());
                TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void checkAll(HeldGeneration held, long faultsBefore) throws InterruptedException {
        long now = System.nanoTime();
        // Loading has read the files, so the first check is due after a whole period.
        boolean withFiles = now - readNanos.computeIfAbsent(held.assignment().generation(), _ -> now)
                >= betweenFileChecks.toNanos();
        if (withFiles) {
            readNanos.put(held.assignment().generation(), now);
            checkLog(held);
        }
        for (ChunkId id : held.loaded()) {
            Optional<LiveChunk> chunk = held.chunk(id);
            if (chunk.isPresent()) {
                check(held, chunk.get(), faultsBefore);
                if (withFiles) {
                    checkFile(held, id);
                }
            }
        }
    }

    /** @param faultsBefore the count of {@link MemoryFaults} when this pass over all chunks began */
    void check(HeldGeneration held, LiveChunk chunk, long faultsBefore) throws InterruptedException {
        boolean isRight;
        try {
            isRight = SealCheck.isRight(held, chunk, bytesPerSecond);
        } catch (RuntimeException e) {
            // The chunk may have been dropped meanwhile, and a failing engine reports itself.
            LOG.debug("Chunk {} could not be checked", chunk.id(), e);
            return;
        }
        if (!held.chunk(chunk.id()).equals(Optional.of(chunk))) {
            // It was released during the check, which therefore shows nothing.
            return;
        }
        long generation = held.assignment().generation();
        if (isRight) {
            generations.memoryFaults().foundSound(generation, chunk, faultsBefore);
            held.clearProblem("rows of chunk " + chunk.id());
        } else if (generations.memoryFaults().foundWrong(generation, chunk, faultsBefore)) {
            LOG.error(
                    "Generation {}: a row of chunk {} in memory is corrupt. Reloading the chunk from disk. Check this"
                            + " machine's memory if it happens again.",
                    held.assignment().generation(),
                    chunk.id());
            generations.reload(held, chunk);
        } else {
            held.report(
                    "rows of chunk " + chunk.id(),
                    "A row of chunk " + chunk.id()
                            + " is corrupt, both in memory and on disk. If other nodes hold the chunk, stop this one,"
                            + " empty its dataDirectory and start it again: it will copy its rows from them.");
        }
    }

    private void checkLog(HeldGeneration held) throws InterruptedException {
        Optional<EpochStore> store = held.store();
        if (store.isPresent() && !store.get().checkLog(bytesPerSecond)) {
            generations.countDamage();
            LOG.error(
                    "Generation {}: the delta log is damaged. Rewriting all chunks so that a restart will not need it."
                            + " Check this machine's disk if it happens again.",
                    held.assignment().generation());
        }
    }

    private void checkFile(HeldGeneration held, ChunkId id) throws InterruptedException {
        try {
            if (!held.store().orElseThrow().checkFile(id, bytesPerSecond)) {
                generations.countDamage();
                LOG.error(
                        "Generation {}: the file of chunk {} is damaged. Rewriting it. Check this machine's disk if"
                                + " it happens again.",
                        held.assignment().generation(),
                        id);
            }
        } catch (RuntimeException e) {
            LOG.debug("The file of chunk {} could not be checked", id, e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
