package org.morphogen.party.notify;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Sets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.transport.Backoff;
import org.shredzone.acme4j.toolbox.JSON;

/** Decides when to call the operator. What it has sent is kept on disk, so that restarts repeat nothing. Thread-safe. */
public final class Notifier {
    /** What passes within this time is no news. */
    static final Duration GRACE = Duration.ofSeconds(30);

    private static final Duration BETWEEN_OUTAGES = Duration.ofMinutes(15);
    private static final Duration BETWEEN_REPEATS = Duration.ofDays(1);
    private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(30), Duration.ofHours(1));
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
    private static final String DOWN = "down";
    private static final String RECOVERED = "recovered";
    private static final String WARNING = "warning";

    /** An outage brings many codes as it heals. Only these say that it will not. */
    private static final Set<String> NEED_THE_OPERATOR = Set.of(
            PartyHealth.Code.CANNOT_HEAL.name(),
            PartyHealth.Code.DISK_FULL.name(),
            PartyHealth.Code.START_FAILED.name());

    private final Receiver receiver;
    private final Path file;
    private final Consumer<String> warnings;
    private final InstantSource clock;

    /** Since when the present state and each present reason have held. All times are seconds since 1970. */
    private final Map<String, Long> since = new HashMap<>();

    private Sent sent;
    private int failures;
    private long failedAt;

    interface Receiver {
        /** Returns why the message was not taken; empty if it was. */
        Optional<String> post(String json) throws InterruptedException;
    }

    /** Whether the operator was last told of an outage, and when each event and reason was last sent. */
    record Sent(boolean down, Map<String, Long> at) {

        private long last() {
            return at.values().stream().mapToLong(Long::longValue).max().orElse(0);
        }
    }

    record Message(String event, int party, Collection<String> reasons, String text) {}

    public Notifier(Receiver receiver, Path file, Consumer<String> warnings, InstantSource clock) {
        this.receiver = receiver;
        this.file = file;
        this.warnings = warnings;
        this.clock = clock;
        this.sent = read(file);
    }

    private static Sent read(Path file) {
        try {
            return JSON.readValue(file.toFile(), Sent.class);
        } catch (IOException _) {
            return new Sent(false, Map.of());
        }
    }

    public synchronized void observe(int party, PartyHealth health) throws InterruptedException {
        String state = health.isDown() ? DOWN : RECOVERED;
        Set<String> present = Sets.union(Set.of(state), health.reasons());
        since.keySet().retainAll(present);
        present.forEach(key -> since.putIfAbsent(key, now()));
        if (hasLasted(state) && (failures == 0 || hasPassed(RETRIES.after(failures), failedAt))) {
            send(
                    party,
                    health,
                    health.reasons().stream().filter(this::hasLasted).toList());
        }
    }

    /** Returns what has been sent, for the party's other machines. */
    public synchronized String sent() {
        return JSON.valueToTree(sent).toString();
    }

    /** Takes what another machine knows to have been sent, if that is newer. */
    public synchronized void learn(String json) {
        try {
            Sent other = JSON.readValue(json, Sent.class);
            if (other.last() > sent.last()) {
                sent = other;
                var _ = store();
            }
        } catch (IOException _) {
            // A machine without a webhook says nothing.
        }
    }

    /** Call it instead of {@link #observe} while another machine notifies. */
    public synchronized void standBy() {
        since.clear();
    }

    /** Reports at once, since the process ends. It stays silent if it could not remember that: a service restarts it every half minute. */
    public synchronized void startFailed(int party) throws InterruptedException {
        PartyHealth health = PartyHealth.down(PartyHealth.Code.START_FAILED);
        if (store()) {
            send(party, health, health.reasons());
        }
    }

    private void send(int party, PartyHealth health, Collection<String> lasting) throws InterruptedException {
        List<String> news = lasting.stream()
                .filter(reason -> isDue(reason, BETWEEN_REPEATS))
                .toList();
        String name = "Morphogen party " + party;
        String details = " See its output for what to do.";
        if (health.isDown()) {
            boolean stuck = !Collections.disjoint(health.reasons(), NEED_THE_OPERATOR);
            if (isDue(DOWN, sent.down() ? BETWEEN_REPEATS : BETWEEN_OUTAGES)
                    || !Collections.disjoint(news, NEED_THE_OPERATOR)) {
                post(new Message(
                        DOWN,
                        party,
                        health.reasons(),
                        name + (stuck ? " is down, and cannot recover at present: " : " is down: ")
                                + String.join(", ", health.reasons()) + "." + details));
            }
        } else if (sent.down()) {
            post(new Message(RECOVERED, party, List.of(), name + " is serving again."));
        } else if (!news.isEmpty()) {
            post(new Message(
                    WARNING,
                    party,
                    lasting,
                    name + " is serving, but needs attention: " + String.join(", ", lasting) + "." + details));
        }
    }

    private void post(Message message) throws InterruptedException {
        Optional<String> failure = receiver.post(JSON.valueToTree(message).toString());
        if (failure.isPresent()) {
            failures++;
            failedAt = now();
            warnings.accept("Cannot post to the --notify webhook: " + failure.get() + ". Check its URL.");
            return;
        }
        failures = 0;
        Map<String, Long> at = new HashMap<>(sent.at());
        at.put(message.event(), now());
        message.reasons().forEach(reason -> at.put(reason, now()));
        sent = new Sent(message.event().equals(DOWN), at);
        var _ = store();
    }

    /** Returns false if the disk takes nothing. */
    private boolean store() {
        try {
            DurableFile.write(file, JSON.writeValueAsBytes(sent));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private boolean hasLasted(String key) {
        return hasPassed(GRACE, since.getOrDefault(key, now()));
    }

    private boolean isDue(String key, Duration period) {
        return hasPassed(period, sent.at().getOrDefault(key, 0L));
    }

    /** A clock that has been set back must not silence the party. */
    private boolean hasPassed(Duration period, long time) {
        return Math.abs(now() - time) >= period.toSeconds();
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }
}
