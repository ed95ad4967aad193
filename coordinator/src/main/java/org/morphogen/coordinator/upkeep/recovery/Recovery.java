package org.morphogen.coordinator.upkeep.recovery;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.morphogen.coordinator.generation.leader.LeaderCommands;
import org.morphogen.coordinator.generation.publication.PublishOptions;
import org.morphogen.coordinator.generation.publication.PublishStrategy;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.upkeep.recovery.RecoveryStep.Outcome;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.RecoveryStatus;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what {@link RecoveryPolicy} decides, each step on a thread of its own. Thread-safe. */
public final class Recovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration BETWEEN_TIDYING = Duration.ofMinutes(1);

    private final Supplier<Situation> situation;
    private final Supplier<Optional<LeaderCommands>> leader;
    private final WaysBack ways;
    private final RecoveryProgress progress = new RecoveryProgress(InstantSource.system());
    private volatile List<Problem> problems = List.of();

    // Only the thread that calls step() uses these.
    private RecoveryPolicy policy;
    private long tidiedNanos;

    private volatile Optional<Running> running = Optional.empty();

    // One step hands these to the next.
    private volatile Map<String, Remedy> found = Map.of();
    private volatile Optional<SnapshotDirectory> fetched = Optional.empty();

    private record Running(Thread thread, CompletableFuture<Outcome> outcome) {}

    /**
     * Creates an object that works only in {@link #step}.
     *
     * @param situation fails with UNAVAILABLE while nothing is known
     * @param leader returns what carries out changes while this coordinator leads
     */
    public Recovery(
            Supplier<Situation> situation, Supplier<Optional<LeaderCommands>> leader, WaysBack ways, long nanos) {
        this.situation = situation;
        this.leader = leader;
        this.ways = ways;
        this.policy = RecoveryPolicy.since(nanos);
        this.tidiedNanos = nanos;
    }

    public RecoveryStatus status() {
        return progress.status();
    }

    /** Returns why the party cannot heal; nothing while it can, or this coordinator does not lead. */
    public List<Problem> problems() {
        return problems;
    }

    /** Looks at the party, and starts or cancels a step. One thread calls this. */
    public void step() {
        Situation now;
        try {
            now = situation.get();
        } catch (MorphogenException _) {
            return;
        }
        running.filter(_ -> progress.hangs()).ifPresent(step -> {
            step.outcome().complete(new Outcome.Failed("The fetch has made no progress for half an hour."));
            step.thread().interrupt();
        });
        running.map(Running::outcome).filter(CompletableFuture::isDone).ifPresent(outcome -> {
            policy = policy.after(outcome.join(), now);
            running = Optional.empty();
            progress.reset();
        });
        policy = policy.next(now);
        problems = policy.problems(now);
        if (running.isEmpty()) {
            policy.running().ifPresentOrElse(step -> start(step, now), () -> tidy(now));
        } else if (policy.cancels(now) && !progress.isCancelled()) {
            progress.notice(
                    now.isWell()
                            ? "The party has recovered by itself, and needs no snapshot."
                            : "The fetch ends, since another coordinator leads or rows have turned up.");
            close();
        }
    }

    private void start(RecoveryStep step, Situation now) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().daemon().name("recovery-step").unstarted(() -> {
            try {
                outcome.complete(attempt(step, now));
            } finally {
                outcome.complete(new Outcome.Failed("It has failed unexpectedly. Read the coordinator's log."));
            }
        });
        running = Optional.of(new Running(thread, outcome));
        thread.start();
    }

    private Outcome attempt(RecoveryStep step, Situation now) {
        try {
            return switch (step) {
                case RecoveryStep.Adopt _ -> adopt(now);
                case RecoveryStep.Search search -> search(search.loss(), now);
                case RecoveryStep.Fetch fetch -> fetch(fetch.way());
                case RecoveryStep.Publish publish -> publish(publish.loss(), now);
                case RecoveryStep.Abandon abandon -> {
                    leading().abandonStaged(abandon.generation(), "The rows that it was to replace have turned up.");
                    progress.notice("The lost rows have turned up, so the party goes on from them.");
                    yield new Outcome.Done();
                }
            };
        } catch (InterruptedException _) {
            return new Outcome.Undone();
        } catch (IOException | RuntimeException e) {
            if (progress.isCancelled() || leader.get().isEmpty()) {
                return new Outcome.Undone();
            }
            String why = e instanceof MorphogenException known ? known.explain() : e + ".";
            LOG.warn("A step of the recovery has failed. {}", why);
            return new Outcome.Failed(why);
        }
    }

    private Outcome adopt(Situation now) {
        if (now.nodes().values().stream().allMatch(node -> node.getGenerationsCount() == 0)) {
            return new Outcome.Undone();
        }
        try {
            var _ = leading().adopt(Optional.empty());
        } catch (MorphogenException e) {
            // Any other refusal means that the records or the nodes may be another cluster's.
            if (e.reason() == FailureReason.UNAVAILABLE) {
                return new Outcome.Undone();
            }
            throw e;
        }
        progress.notice("ZooKeeper's records have been rebuilt from the nodes.");
        return new Outcome.Done();
    }

    private Outcome search(Loss loss, Situation now) throws InterruptedException {
        List<Remedy> remedies = ways.list(loss, now);
        found = remedies.stream()
                .collect(Collectors.toMap(remedy -> remedy.way().name(), remedy -> remedy));
        return new Outcome.Found(remedies.stream().map(Remedy::way).toList());
    }

    private Outcome fetch(String way) throws IOException, InterruptedException {
        fetched = Objects.requireNonNull(found.get(way)).work().fetch(progress);
        return new Outcome.Done();
    }

    /** The publication verifies the snapshot's files before any node gives up anything. */
    private Outcome publish(Loss loss, Situation now) {
        LeaderCommands commands = leading();
        if (now.recordsLost()) {
            commands.giveUpRecords(now.nodes());
            return new Outcome.Undone();
        }
        if (fetched.isEmpty()) {
            now.wholeKept().ifPresent(kept -> commands.returnTo(kept.generation()));
            progress.notice("The party returns to the rows that its nodes have kept.");
            return new Outcome.Done();
        }
        now.staged()
                .ifPresent(
                        stuck -> commands.abandonStaged(stuck.generation(), "It was stuck, and the party had a loss."));
        String attempt = Situation.attemptFor(loss) + UUID.randomUUID();
        var _ = commands.publish(fetched.get(), new PublishOptions(true, false, PublishStrategy.PAUSE, attempt));
        progress.notice(
                "Loading the party's snapshot '" + fetched.get().folder().getFileName() + "'.");
        return new Outcome.Done();
    }

    private LeaderCommands leading() {
        return leader.get().orElseThrow(() -> FailureReason.UNAVAILABLE.because("This coordinator no longer leads."));
    }

    private void tidy(Situation now) {
        if (policy.isAtRest(now) && now.nanos() - tidiedNanos >= BETWEEN_TIDYING.toNanos()) {
            tidiedNanos = now.nanos();
            try {
                ways.own()
                        .folders()
                        .tidy(now.generations().stream()
                                .filter(GenerationRecord::needsSnapshot)
                                .map(GenerationRecord::digest)
                                .collect(Collectors.toSet()));
            } catch (IOException | MorphogenException e) {
                LOG.warn("What a recovery has left cannot be deleted: {}", e.toString());
            }
        }
    }

    /** Ends the step that runs. A download resumes at the next attempt. */
    @Override
    public void close() {
        progress.cancel();
        running.ifPresent(step -> step.thread().interrupt());
    }
}
