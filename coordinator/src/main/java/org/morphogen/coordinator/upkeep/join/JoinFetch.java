package org.morphogen.coordinator.upkeep.join;

import com.google.common.collect.EvictingQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.fetch.FetchFolder;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.JoinPreparation;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.http.PrintableText;

/**
 * Fetches the snapshot that a party offers, through its restarts and changes of the offer. The party names the digest
 * itself, so the result is unproved until it is verified. Used once, by one thread.
 */
public final class JoinFetch {
    static final Duration PAUSE = Duration.ofMillis(500);

    /** Half a minute of pauses, since the name may be wrong. */
    private static final int MAX_FAILURES_AT_FIRST = 60;

    /** Half an hour of pauses, for a party that restarts. */
    private static final int MAX_FAILURES_LATER = 3_600;

    /** Ends the fetch from a party that keeps offering what it does not send. */
    private static final int MAX_ATTEMPTS = 20;

    private static final int MAX_NOTICE_CHARS = 300;
    private static final int REMEMBERED_ANSWERS = 1_000;
    /** Bounds a wait whose progress the party makes up. */
    private static final int MAX_IDLE_PERIODS = 12;

    /** Prepare tells what has become of the offer, or what to do about the token. */
    private static final Set<FailureReason> ASK_AGAIN = Set.of(
            FailureReason.SNAPSHOT_UNKNOWN,
            FailureReason.UNAVAILABLE,
            FailureReason.NOT_ALLOWED,
            FailureReason.NOT_SERVING);

    private final JoinClient client;
    private final FetchFolder folder;
    private final BuildListener progress;
    private final Consumer<String> notices;
    private final Duration pause;
    private int maxFailures = MAX_FAILURES_AT_FIRST;
    private String lastNotice = "";
    private long maxIdlePauses = Long.MAX_VALUE;

    /**
     * Prepares a fetch into the new folder {@code out}.
     *
     * @param notices receives a sentence whenever the fetch waits for something else, or starts over
     */
    public JoinFetch(JoinClient client, Path out, BuildListener progress, Consumer<String> notices) {
        this(client, out, progress, notices, PAUSE);
    }

    JoinFetch(JoinClient client, Path out, BuildListener progress, Consumer<String> notices, Duration pause) {
        this.client = client;
        this.folder = new FetchFolder(out);
        this.progress = progress;
        this.notices = notices;
        this.pause = pause;
    }

    /** Makes the fetch fail with UNAVAILABLE once the party has kept it waiting for this long without progress. */
    public JoinFetch waitingAtMost(Duration time) {
        maxIdlePauses = time.dividedBy(pause);
        return this;
    }

    /** Fetches what is missing, with at most this many files at a time. */
    public SnapshotDirectory run(int connections) throws InterruptedException {
        folder.requireNew();
        // The party frees a place a moment after its call has ended.
        int atOnce = Math.min(connections, JoinEndpoint.MAX_TRANSFERS / 2);
        for (int attempt = 1; ; attempt++) {
            Bytes32 digest = awaitOffer();
            long stated = ask(client::describe).matrixBytes();
            try {
                return new SnapshotFetch(client.source(digest), folder.target(), pause)
                        .runOffered(digest, stated, atOnce, progress);
            } catch (MorphogenException e) {
                if (!ASK_AGAIN.contains(e.reason())) {
                    throw e;
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw e.advising("The party keeps offering what it does not send; tell its operator.");
                }
                Thread.sleep(pause);
            }
        }
    }

    private Bytes32 awaitOffer() throws InterruptedException {
        Optional<Bytes32> begun = folder.begun();
        JoinPreparation answer = ask(() -> client.prepare(begun));
        // A save that fails and begins again is no progress.
        Queue<Integer> seen = EvictingQueue.create(REMEMBERED_ANSWERS);
        for (long idle = 0, all = 0; answer.getSnapshotDigest().isEmpty(); idle++, all++) {
            notice(answer.getWaiting());
            if (!seen.contains(answer.hashCode())) {
                seen.add(answer.hashCode());
                idle = 0;
            }
            if (Math.max(idle, all / MAX_IDLE_PERIODS) > maxIdlePauses) {
                throw FailureReason.UNAVAILABLE
                        .because("The party makes no progress. " + lastNotice)
                        .advising("Ask its operator why.");
            }
            if (answer.getChunks() > 0) {
                long done = Math.clamp(answer.getChunksDone(), 0, answer.getChunks());
                progress.progress("the party's copy", BuildListener.Stage.WRITING, done, answer.getChunks());
            }
            Thread.sleep(pause);
            answer = ask(() -> client.prepare(begun));
        }
        Bytes32 digest = DeltaCodec.snapshotDigest(answer.getSnapshotDigest());
        notice(
                begun.orElse(digest).equals(digest)
                        ? "Fetching snapshot " + digest.brief() + "."
                        : "The party's offer has changed. Starting over with snapshot " + digest.brief() + ".");
        return digest;
    }

    private <T> T ask(Supplier<T> call) throws InterruptedException {
        for (int failures = 1; ; failures++) {
            try {
                T answer = call.get();
                maxFailures = MAX_FAILURES_LATER;
                return answer;
            } catch (MorphogenException e) {
                if (e.reason() != FailureReason.UNAVAILABLE || failures >= Math.min(maxFailures, maxIdlePauses)) {
                    throw e;
                }
                notice("Waiting for " + e.getMessage());
                Thread.sleep(pause);
            }
        }
    }

    private void notice(String text) {
        String shown = PrintableText.of(text, MAX_NOTICE_CHARS);
        if (!shown.equals(lastNotice)) {
            lastNotice = shown;
            notices.accept(shown);
        }
    }
}
