package org.morphogen.coordinator.admin.cli.admin;

import com.google.common.collect.Maps;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.morphogen.failure.FactNames;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.Limits;
import org.morphogen.transport.TlsSettings;

/**
 * Sends an operator's requests to a party's coordinators. Tries each coordinator in turn, calls the leader if another
 * coordinator names it, and continues a publication when the leader changes. Calls block. Not thread-safe.
 */
public final class AdminClient {
    private static final Duration PAUSE_BETWEEN_ROUNDS = Duration.ofMillis(500);

    /** How long a coordinator may take once another one has said that it is silent. */
    private static final Duration LAST_CHANCE = Duration.ofMillis(500);

    /** How long a publication goes on without a leader before it fails. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);

    private final List<Endpoint> coordinators;
    private final TlsSettings tls;
    private final Duration leaderTimeout;
    private final long untilNanos;

    /** Creates a client whose calls all end within {@code timeout} from now. */
    public AdminClient(List<Endpoint> coordinators, TlsSettings tls, Duration timeout) {
        this(coordinators, tls, timeout, LEADER_TIMEOUT);
    }

    AdminClient(List<Endpoint> coordinators, TlsSettings tls, Duration timeout, Duration leaderTimeout) {
        this.coordinators = List.copyOf(coordinators);
        this.tls = tls;
        this.leaderTimeout = leaderTimeout;
        this.untilNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Sends a request to one coordinator after another, and returns the first answer. If no coordinator can answer,
     * throws the failure of the last one, or the first failure that names the leader. Each may take
     * {@link Limits#UNARY_DEADLINE} for the answer, but the last one as long as the whole command, if nobody is left to ask
     * after it.
     */
    public <T> T ask(Function<AdminServiceBlockingStub, T> question) {
        return first(coordinators, Limits.UNARY_DEADLINE.toNanos(), question);
    }

    /**
     * The answer of one coordinator, or the reason why there is none.
     *
     * @param failure present if there is no value
     */
    record Answer<T>(Endpoint coordinator, Optional<T> value, Optional<MorphogenException> failure) {}

    /**
     * Sends a request to all coordinators at the same time. Returns their answers in the order in which the
     * coordinators were given to the constructor. One that hangs does not delay the others' answers for long; a single one
     * may take as long as the whole command may take.
     */
    <T> List<Answer<T>> askAll(Function<AdminServiceBlockingStub, T> question) {
        return askAll(question, (_, _) -> false);
    }

    /** Like {@link #askAll}, but hardly waits for a coordinator that another's answer knows to be silent, and leaves out its failure. */
    <T> List<Answer<T>> askAll(Function<AdminServiceBlockingStub, T> question, BiPredicate<T, Endpoint> isSilent) {
        return askAll(coordinators.size() == 1 ? Long.MAX_VALUE : Limits.UNARY_DEADLINE.toNanos(), question, isSilent);
    }

    /** Like {@link #askAll}, but lets each coordinator take as long for the answer as the whole command may take. */
    <T> List<Answer<T>> askAllUntilTimeout(Function<AdminServiceBlockingStub, T> question) {
        return askAll(Long.MAX_VALUE, question, (_, _) -> false);
    }

    private <T> List<Answer<T>> askAll(
            long timeoutNanos, Function<AdminServiceBlockingStub, T> question, BiPredicate<T, Endpoint> isSilent) {
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            Map<Endpoint, CompletableFuture<Answer<T>>> calls = Maps.toMap(
                    coordinators,
                    coordinator ->
                            CompletableFuture.supplyAsync(() -> answer(coordinator, timeoutNanos, question), threads));
            for (CompletableFuture<Answer<T>> call : calls.values()) {
                var _ = call.thenAccept(answer -> calls.forEach((other, itsCall) -> {
                    if (answer.value().filter(one -> isSilent.test(one, other)).isPresent()) {
                        var _ = itsCall.completeOnTimeout(
                                new Answer<>(other, Optional.empty(), Optional.empty()),
                                LAST_CHANCE.toMillis(),
                                TimeUnit.MILLISECONDS);
                    }
                }));
            }
            List<Answer<T>> answers =
                    calls.values().stream().map(CompletableFuture::join).toList();
            return answers.stream()
                    .filter(answer -> answer.value().isPresent()
                            || answers.stream()
                                    .flatMap(other -> other.value().stream())
                                    .noneMatch(one -> isSilent.test(one, answer.coordinator())))
                    .toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private <T> Answer<T> answer(
            Endpoint coordinator, long timeoutNanos, Function<AdminServiceBlockingStub, T> question) {
        try {
            T value = call(coordinator, timeoutNanos, question);
            return new Answer<>(coordinator, Optional.of(value), Optional.empty());
        } catch (MorphogenException e) {
            return new Answer<>(coordinator, Optional.empty(), Optional.of(e));
        }
    }

    /** Sends a request like {@link #ask}, but lets every coordinator take as long as the whole command may take. */
    <T> T askUntilTimeout(Function<AdminServiceBlockingStub, T> question) {
        return first(coordinators, Long.MAX_VALUE, question);
    }

    /**
     * Sends a request that only the party's leader can answer. If another coordinator refuses it and names the leader,
     * the leader is called next.
     */
    public <T> T askLeader(Function<AdminServiceBlockingStub, T> question) {
        return askLeader(Limits.UNARY_DEADLINE.toNanos(), question);
    }

    /** Sends a request like {@link #askLeader}, but lets the leader take as long as the whole command may take. */
    <T> T askLeaderUntilTimeout(Function<AdminServiceBlockingStub, T> question) {
        return askLeader(Long.MAX_VALUE, question);
    }

    private <T> T askLeader(long timeoutNanos, Function<AdminServiceBlockingStub, T> question) {
        try {
            return first(coordinators, timeoutNanos, question);
        } catch (MorphogenException e) {
            Endpoint leader = leaderEndpoint(e).orElseThrow(() -> e);
            return first(List.of(leader), timeoutNanos, question);
        }
    }

    private <T> T first(List<Endpoint> among, long timeoutNanos, Function<AdminServiceBlockingStub, T> question) {
        MorphogenException last = FailureReason.SETTINGS_INVALID.because("No coordinator is specified.");
        for (Endpoint coordinator : among) {
            boolean isLast =
                    coordinator.equals(among.getLast()) && leaderEndpoint(last).isEmpty();
            try {
                return call(coordinator, isLast ? Long.MAX_VALUE : timeoutNanos, question);
            } catch (MorphogenException e) {
                last = moreUseful(last, e);
                // During an upgrade, the next coordinator may know the call.
                if (!isRetryable(e) && e.reason() != FailureReason.RELEASE_TOO_OLD) {
                    throw e;
                }
            }
        }
        throw last;
    }

    /**
     * Returns which of two coordinators' failures to report: the one that names the leader, otherwise the later one.
     */
    private static MorphogenException moreUseful(MorphogenException earlier, MorphogenException later) {
        boolean leaderIsAwaited =
                earlier.reason() == FailureReason.NOT_LEADER && later.reason() == FailureReason.RELEASE_TOO_OLD;
        return leaderEndpoint(earlier).isPresent() || leaderIsAwaited ? earlier : later;
    }

    /**
     * Publishes a snapshot, reports the progress, and waits until the snapshot is served. If the connection is lost or
     * the leader changes, the call is repeated. All calls carry the same attempt id, so the next leader continues the
     * same publication.
     *
     * @param again publish the snapshot again even if it is served already
     * @return the last reported progress
     */
    public PublishProgress publish(String snapshot, boolean again, Consumer<PublishProgress> progress) {
        return publish(
                PublishRequest.newBuilder()
                        .setSnapshot(snapshot)
                        .setAgain(again)
                        .build(),
                progress);
    }

    /** Publishes a snapshot as this request says, but for the id of the attempt. */
    public PublishProgress publish(PublishRequest wanted, Consumer<PublishProgress> progress) {
        PublishRequest request =
                wanted.toBuilder().setAttempt(UUID.randomUUID().toString()).build();
        AtomicLong leaderSeenNanos = new AtomicLong(System.nanoTime());
        List<Endpoint> next = coordinators;
        while (true) {
            try {
                return first(next, Long.MAX_VALUE, stub -> follow(stub.publish(request), progress, leaderSeenNanos));
            } catch (MorphogenException e) {
                Optional<Endpoint> leader = next.equals(coordinators) ? leaderEndpoint(e) : Optional.empty();
                next = leader.map(List::of).orElse(coordinators);
                boolean leaderless = System.nanoTime() - leaderSeenNanos.get() > leaderTimeout.toNanos();
                if (leaderless || !isRetryable(e)) {
                    throw e;
                }
                if (leader.isEmpty()) {
                    pauseOrThrow(e);
                }
            }
        }
    }

    /**
     * Reads the progress of a publication until the call ends. If the leader has sent any progress, it counts as
     * present until that moment, however long it was silent.
     */
    private static PublishProgress follow(
            Iterator<PublishProgress> stream, Consumer<PublishProgress> progress, AtomicLong leaderSeenNanos) {
        PublishProgress last = PublishProgress.getDefaultInstance();
        boolean answered = false;
        try {
            while (stream.hasNext()) {
                last = stream.next();
                answered = true;
                progress.accept(last);
            }
        } finally {
            if (answered) {
                leaderSeenNanos.set(System.nanoTime());
            }
        }
        return last;
    }

    private <T> T call(Endpoint coordinator, long timeoutNanos, Function<AdminServiceBlockingStub, T> question) {
        long nanos = Math.min(timeoutNanos, untilNanos - System.nanoTime());
        if (nanos <= 0) {
            throw FailureReason.DEADLINE_PASSED.because(
                    "The command did not finish in time; allow more with --timeout.");
        }
        ManagedChannel channel = GrpcChannels.channel(coordinator, tls, Thread::startVirtualThread);
        try {
            return question.apply(
                    AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(nanos, TimeUnit.NANOSECONDS));
        } catch (RuntimeException e) {
            throw FailureCodec.fromStatus("Coordinator " + coordinator, e);
        } finally {
            channel.shutdownNow();
        }
    }

    private static boolean isRetryable(MorphogenException failure) {
        boolean publicationFailed = failure.facts().containsKey(FactNames.FAILED_GENERATION);
        return !publicationFailed && isCoordinatorFailure(failure);
    }

    private static boolean isCoordinatorFailure(MorphogenException failure) {
        return failure.reason() == FailureReason.UNAVAILABLE
                || failure.reason() == FailureReason.DEADLINE_PASSED
                || failure.reason() == FailureReason.NOT_LEADER;
    }

    private static Optional<Endpoint> leaderEndpoint(MorphogenException failure) {
        return Optional.ofNullable(failure.facts().get("leaderEndpoint")).map(Endpoint::parse);
    }

    /** Waits a moment before the same question is sent again; fails with DEADLINE_PASSED when the command's time is over. */
    void pause() {
        pauseOrThrow(FailureReason.DEADLINE_PASSED.because(
                "The command timed out while waiting; allow more time with --timeout."));
    }

    private void pauseOrThrow(MorphogenException last) {
        if (System.nanoTime() + PAUSE_BETWEEN_ROUNDS.toNanos() >= untilNanos) {
            throw last;
        }
        try {
            TimeUnit.NANOSECONDS.sleep(PAUSE_BETWEEN_ROUNDS.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw last;
        }
    }
}
