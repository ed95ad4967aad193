package org.morphogen.party.notify;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Maps;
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
import java.util.TreeMap;
import java.util.function.Consumer;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.transport.Backoff;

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
    private static final String NOTICE = "notice";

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

    /**
     * What the party's machines agree on.
     *
     * @param down whether the operator was last told of an outage
     * @param at when each event and reason was last sent
     * @param notices the texts of those that are still to be sent, by reason
     */
    record Sent(
            boolean down,
            Map<String, Long> at,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
            Map<String, String> notices) {

        Sent {
            notices = new TreeMap<>(Maps.filterKeys(notices, reason -> !at.containsKey(reason)));
        }

        private long lastChange() {
            return Math.max(at.getOrDefault(DOWN, 0L), at.getOrDefault(RECOVERED, 0L));
        }

        private Sent and(Sent other) {
            Map<String, Long> times = new HashMap<>(at);
            other.at.forEach((key, time) -> times.merge(key, time, Math::max));
            Map<String, String> texts = new HashMap<>(other.notices);
            texts.putAll(notices);
            return new Sent(other.lastChange() > lastChange() ? other.down : down, times, texts);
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
            return new Sent(false, Map.of(), Map.of());
        }
    }

    public synchronized void observe(int party, PartyHealth health) throws InterruptedException {
        String state = health.isDown() ? DOWN : RECOVERED;
        Set<String> present = Sets.union(Set.of(state), health.reasons());
        since.keySet().retainAll(present);
        present.forEach(key -> since.putIfAbsent(key, now()));
        for (Map.Entry<String, String> notice : sent.notices().entrySet()) {
            if (mayPost()) {
                post(new Message(NOTICE, party, List.of(notice.getKey()), name(party) + ": " + notice.getValue()));
            }
        }
        if (hasLasted(state) && mayPost()) {
            send(
                    party,
                    health,
                    health.reasons().stream().filter(this::hasLasted).toList());
        }
    }

    /**
     * Has a notice sent without a grace period, once for the whole party. Any machine may call this, however often.
     *
     * @param reason never that of another notice, such as "MACHINE_ENROLLED:node-b"
     * @param text a sentence that may leave the party's machines
     */
    public synchronized void announce(String reason, String text) {
        add(new Sent(false, Map.of(), Map.of(reason, text)));
    }

    /** Returns what has been sent, for the party's other machines. */
    public synchronized String sent() {
        return JSON.valueToTree(sent).toString();
    }

    /** Adds what another machine knows. */
    public synchronized void learn(String json) {
        try {
            add(JSON.readValue(json, Sent.class));
        } catch (IOException _) {
            // A machine without a webhook says nothing.
        }
    }

    private void add(Sent other) {
        Sent both = sent.and(other);
        if (!both.equals(sent)) {
            sent = both;
            var _ = store();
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
        String name = name(party);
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
                                + health.text(health.reasons()) + "." + details));
            }
        } else if (sent.down()) {
            post(new Message(RECOVERED, party, List.of(), name + " is serving again."));
        } else if (!news.isEmpty()) {
            post(new Message(
                    WARNING,
                    party,
                    lasting,
                    name + " is serving, but needs attention: " + health.text(lasting) + "." + details));
        }
    }

    private static String name(int party) {
        return "Morphogen party " + party;
    }

    private boolean mayPost() {
        return failures == 0 || hasPassed(RETRIES.after(failures), failedAt);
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
        sent = new Sent(
                message.event().equals(NOTICE) ? sent.down() : message.event().equals(DOWN), at, sent.notices());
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
