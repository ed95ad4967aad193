package org.morphogen.client.consensus;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One consensus client, with what the light client remembers of it. Not thread-safe. */
final class ConsensusServer {
    private static final Logger LOG = LoggerFactory.getLogger(ConsensusServer.class);
    private static final Duration CONFIG_INTERVAL = Duration.ofHours(1);
    /** A server that was replaced may never be asked again, so its warning has to end by itself. */
    private static final Duration FAILURE_SHOWN = Duration.ofHours(1);

    private static final int FINALITY_POLLS_PER_EPOCH = 4;

    private final BeaconApi api;
    private final BeaconChain chain;
    private final String label;
    private Optional<String> configDifference = Optional.empty();
    private Instant configAskedAt = Instant.EPOCH;
    private long finalityPoll = -1;
    private Optional<Warning> failure = Optional.empty();
    private Instant failedAt = Instant.EPOCH;

    /** @param label begins messages about this server, in place of its URL, which may hold a key */
    ConsensusServer(BeaconApi api, BeaconChain chain, String label) {
        this.api = api;
        this.chain = chain;
        this.label = label;
    }

    BeaconApi api() {
        return api;
    }

    String labelled(String message) {
        return label + message;
    }

    void compareConfigIfDue(Instant now) throws InterruptedException {
        if (isWithin(CONFIG_INTERVAL, configAskedAt, now)) {
            return;
        }
        configAskedAt = now;
        try {
            api.config().ifPresent(theirs -> configDifference = chain.differenceTo(theirs));
        } catch (SyncException | IllegalArgumentException e) {
            LOG.debug("The consensus client's config cannot be compared: {}", e.getMessage());
        }
    }

    Optional<Warning> configWarning() {
        return configDifference.map(difference -> new Warning(
                Warning.Kind.OTHER_CONFIG,
                labelled(SyncException.SERVER + " " + difference + " on " + chain.name()
                        + ". Upgrade whichever is older, or correct the light client with --consensus-config.")));
    }

    /** Returns true once in each quarter of an epoch. */
    boolean claimFinalityPoll(long slot) {
        long before = finalityPoll;
        finalityPoll = FINALITY_POLLS_PER_EPOCH * slot / chain.epochSlots();
        return finalityPoll != before;
    }

    /** The first reason stands while failures go on, so that a server cannot fill the log by varying them. */
    void recordFailure(SyncException why, Instant now) {
        if (failureWarning(now).isEmpty()) {
            failure = Optional.of(new Warning(
                    Warning.Kind.SERVER_FAILED,
                    "The light client had to use another server within the last hour. " + labelled(why.text())));
        }
        failedAt = now;
    }

    Optional<Warning> failureWarning(Instant now) {
        return failure.filter(any -> isWithin(FAILURE_SHOWN, failedAt, now));
    }

    private static boolean isWithin(Duration limit, Instant then, Instant now) {
        return Duration.between(then, now).abs().compareTo(limit) < 0;
    }
}
