package org.morphogen.coordinator.following.archive;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.coordinator.feed.BlockSources;
import org.morphogen.coordinator.feed.CatchUpFeed;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.coordinator.feed.recording.BlockRecorder;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds each new block to the archive, on a thread of its own, whether the party's nodes and ZooKeeper run or not. Looks
 * for blocks so seldom that the party's followers have usually taken them before, and shared them.
 */
public final class BlockArchiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockArchiver.class);
    /** How many blocks every execution client traces, even if it keeps no old states. */
    private static final int TRACEABLE_BLOCKS = 128;

    private static final Duration SLOT = Duration.ofSeconds(12);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final BlockArchive archive;
    private final NodeFeed nodes;
    private final Duration keep;
    private final Duration pause;
    private final BlockRecorder recorder;
    private final Thread thread;
    private List<BlockInfo> chain = List.of();
    private String problem = "";

    /**
     * Creates an archiver that does nothing until {@link #start}.
     *
     * @param sources where blocks may be, beside the execution clients
     * @param nodes closed with this archiver
     * @param keep how long files are kept after their last block
     * @param pause time between two looks for new blocks
     */
    public BlockArchiver(BlockArchive archive, BlockSources sources, NodeFeed nodes, Duration keep, Duration pause) {
        this.archive = archive;
        this.nodes = nodes;
        this.keep = keep;
        this.pause = pause;
        this.recorder = new BlockRecorder(new CatchUpFeed(sources, nodes), Duration.ZERO, _ -> {});
        this.thread = Thread.ofPlatform().daemon().name("block-archive").unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try (nodes) {
            while (true) {
                step();
                Thread.sleep(pause);
            }
        } catch (InterruptedException e) {
            LOG.debug("Block archiving has stopped");
        }
    }

    private void step() throws InterruptedException {
        try {
            if (chain.isEmpty()) {
                chain = new ArrayList<>(archive.chain());
            }
            if (chain.isEmpty()) {
                beginAtNewest();
            }
            try {
                recorder.record(chain, Long.MAX_VALUE, archive::add);
            } catch (IOException | MorphogenException e) {
                // Otherwise a full disk would never get room again.
                expire(knownHead());
                throw e;
            }
            expire(chain.getLast().number());
            report("");
        } catch (MorphogenException e) {
            report(e.explain());
            skipLostBlocks();
        } catch (IOException e) {
            report(FailureReason.STORAGE_FAILED
                    .because("The file cannot be written (" + e.getMessage() + ").")
                    .explain());
        } catch (RuntimeException e) {
            if (!problem.equals(e.toString())) {
                LOG.error("Block archiving failed; retrying", e);
            }
            problem = e.toString();
        }
    }

    /** A client that is down, or of another chain, must not age the archive. */
    private long knownHead() throws InterruptedException {
        long own = chain.getLast().number();
        try {
            return isOffChain() ? own : nodes.newestBlock().orElse(own);
        } catch (MorphogenException _) {
            return own;
        }
    }

    private void expire(long head) throws IOException {
        archive.deleteBefore(Instant.now().minus(keep), head - keep.dividedBy(SLOT));
    }

    private void report(String now) {
        if (!now.equals(problem)) {
            if (now.isEmpty()) {
                LOG.info(
                        "Block archiving has resumed, up to block {}",
                        chain.getLast().number());
            } else {
                LOG.warn("Cannot archive new blocks: {}", now);
            }
            problem = now;
        }
    }

    /** Goes on at the newest block if the next ones cannot be had any more, or the archive is of another chain. */
    private void skipLostBlocks() throws InterruptedException {
        try {
            if (!chain.isEmpty() && (isTooOld() || isOffChain())) {
                BlockInfo last = chain.getLast();
                beginAtNewest();
                LOG.warn(
                        "The archive lacks the blocks from {} to {}. The gap is filled if this party catches up from"
                                + " the other party's archive.",
                        last.number() + 1,
                        chain.getLast().number());
            }
        } catch (MorphogenException e) {
            LOG.debug("The execution client does not answer. {}", e.explain());
        }
    }

    private boolean isTooOld() throws InterruptedException {
        return nodes.newestBlock().orElse(0) - chain.getLast().number() > TRACEABLE_BLOCKS;
    }

    private boolean isOffChain() throws InterruptedException {
        BlockInfo first = chain.getFirst();
        return nodes.block(first.number(), Duration.ZERO)
                .filter(there -> !there.equals(first))
                .isPresent();
    }

    /** Begins after the newest block, or the one before it: a file after a gap must not look like one without. */
    private void beginAtNewest() throws InterruptedException {
        long newest = nodes.newestBlock().orElse(0);
        boolean looksWhole = (newest + 1) % ArchiveFolder.FILE_BLOCKS == 0;
        BlockInfo base = nodes.block(looksWhole ? newest - 1 : newest, Duration.ZERO)
                .orElseThrow(() -> FailureReason.UNAVAILABLE.because("The execution client has no block yet."));
        archive.leaveGap();
        chain = new ArrayList<>(List.of(base));
    }

    /** Ends the thread, and waits a short time for it, so that another archiver can go on with the folder. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            if (!thread.join(CLOSE_TIMEOUT)) {
                LOG.warn("{} did not stop in time", thread.getName());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
