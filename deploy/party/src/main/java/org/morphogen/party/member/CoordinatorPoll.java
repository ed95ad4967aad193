package org.morphogen.party.member;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;

/** The supervisor's one poll of its coordinator. It has a thread of its own, since a stop needs its answers too. Thread-safe. */
public final class CoordinatorPoll implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /** The front page shows a coordinator that hangs within half a minute. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(15);

    private final Supplier<AdminSettings> admin;
    private final PeriodicTask task;

    /** Holds nothing, so that no answer grows old here. */
    private final BlockingQueue<Answer> answers = new SynchronousQueue<>();

    /**
     * What one poll has found.
     *
     * @param failure why there is no status
     */
    public record Answer(Optional<PartyStatus> status, List<NodeInfo> nodes, String failure) {}

    /** Starts to poll. {@code listener} gets every answer, and must return quickly. */
    public CoordinatorPoll(Supplier<AdminSettings> admin, Consumer<Answer> listener) {
        this.admin = admin;
        this.task = PeriodicTask.start("party-status", MonotonicClock.SYSTEM, INTERVAL, () -> {
            Answer answer = ask();
            listener.accept(answer);
            var _ = answers.offer(answer);
        });
    }

    private Answer ask() {
        try {
            PartyStatus status = client(POLL_TIMEOUT).ask(party -> party.status(StatusRequest.getDefaultInstance()));
            List<NodeInfo> nodes = client(POLL_TIMEOUT)
                    .ask(party -> party.nodes(NodesRequest.getDefaultInstance()))
                    .getNodesList();
            return new Answer(Optional.of(status), nodes, "");
        } catch (MorphogenException e) {
            return new Answer(Optional.empty(), List.of(), String.valueOf(e.getMessage()));
        }
    }

    /** Waits a second for the next answer. */
    public Optional<Answer> next() throws InterruptedException {
        return Optional.ofNullable(answers.poll(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** Returns a client for the calls that an answer leads to. */
    public AdminClient client() {
        return client(CALL_TIMEOUT);
    }

    private AdminClient client(Duration timeout) {
        AdminSettings now = admin.get();
        return new AdminClient(now.coordinators(), now.tls(), timeout);
    }

    @Override
    public void close() {
        task.close();
    }
}
