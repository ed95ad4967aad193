package org.morphogen.client.internal.round;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.FailureText;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.protocol.v1.RoundPublication;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;
import org.morphogen.round.RoundRecords;

/**
 * Keeps the rounds of both parties alike. The parties do not talk. So a client does everything at party 0 first, and then makes
 * party 1 what party 0 is; what party 0 has decided stands. Any client can do the second part for another that has died.
 * Thread-safe.
 */
public final class BothParties {
    private static final int MAX_TRIES = 10;
    private static final int LEAST_PAUSE_MILLIS = 1_000;
    private static final int MAX_PAUSE_MILLIS = 3_000;

    private final RoundParty party0;
    private final RoundParty party1;
    private final Consumer<Duration> pause;
    private final SecureRandom random = new SecureRandom();

    /** Creates the object for the parties that a client reaches. */
    public BothParties(PartyRounds party0, PartyRounds party1) {
        this(party0, party1, BothParties::sleep);
    }

    /** @param pause waits for so long */
    BothParties(RoundParty party0, RoundParty party1, Consumer<Duration> pause) {
        this.party0 = party0;
        this.party1 = party1;
        this.pause = pause;
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Waiting for the round was interrupted.");
        }
    }

    /** A round that both parties can answer for. */
    public record ReadyRound(Round at0, Round at1) {
        Round of(int party) {
            return party == 0 ? at0 : at1;
        }
    }

    /** Starts a round, or joins the one that stands under its name; fails with ROUND_DIFFERS if that has another plan. */
    public Round start(String name, RoundPlan plan) {
        RoundPlanMessage wanted = message(plan);
        Round round = SameRound.named(name, party0.start(name, NamedIds.create(name, random), wanted));
        if (!round.getPlan().equals(wanted)) {
            throw FailureReason.ROUND_DIFFERS.because("'" + name + "' already names a round with a different plan.");
        }
        copy(round, others -> Optional.empty());
        return round;
    }

    private static RoundPlanMessage message(RoundPlan plan) {
        return RoundPlanMessage.newBuilder()
                .addAllPublishers(plan.publishers())
                .setValueBytes(plan.valueBytes())
                .setKeepSeconds(plan.keep().toSeconds())
                .build();
    }

    /** Returns the round with this name; fails with ROUND_UNKNOWN if there is none. */
    public Round named(String name) {
        return SameRound.named(name, party0.named(name).orElseThrow(BothParties::gone));
    }

    /** Returns all rounds, as party 0 has them. */
    public List<Round> all() {
        return party0.all();
    }

    /** Publishes at both parties. Fails with ROUND_DIFFERS if the publisher has published something else before. */
    void publish(Round known, RoundUpload publication) {
        // Under an id that was used before, the records would show party 0 which values have changed.
        startAtParty1(known);
        Round round = SameRound.as(known, party0.publish(SameRound.id(known), publication));
        ByteString stands = round.getPublicationsList().stream()
                .filter(one -> one.getPublisher().equals(publication.publisher()))
                .map(RoundPublication::getSha256)
                .findFirst()
                .orElseThrow(() ->
                        FailureReason.ROUND_FINISHED.because("The round was finished without this" + " publisher."));
        ByteString own = ByteString.copyFrom(publication.sha256().bytes());
        copy(round, sha256 -> Optional.of(publication.records()).filter(records -> sha256.equals(own)));
        if (!stands.equals(own)) {
            throw FailureReason.ROUND_DIFFERS.because("'" + publication.publisher()
                    + "' has already published different records in this round; they cannot be replaced.");
        }
    }

    /** Goes on without publishers who are missing; without names, all of them. */
    public Round finish(Round known, List<String> without) {
        Round round = SameRound.as(known, party0.finish(SameRound.id(known), without));
        copy(round, others -> Optional.empty());
        return round;
    }

    /** Ends the round at both parties. */
    public void delete(Round known) {
        RoundId id = SameRound.id(known);
        party0.delete(id);
        requireNoOtherAtParty1(known);
        party1.delete(id);
    }

    /**
     * Waits until both parties can answer for the round. A party 1 that stays behind is made what party 0 is, and a party 0 that
     * has lost publications gets party 1's.
     *
     * @throws MorphogenException DEADLINE_PASSED, naming who has not published; ROUND_UNKNOWN if the round has ended;
     *     PARTIES_DISAGREE if the parties got different bytes, or know the round by another name or plan
     */
    ReadyRound await(Round known, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Round at0 = awaitMending(known, party0, end, () -> returnLost(known));
        return checked(at0, awaitMending(known, party1, end, () -> mend(known)));
    }

    private Round awaitMending(Round known, RoundParty party, long endNanos, Runnable mend) {
        while (true) {
            long begun = System.nanoTime();
            Duration pollTimeout =
                    Duration.ofMillis(ThreadLocalRandom.current().nextLong(LEAST_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
            try {
                Duration left = Duration.ofNanos(Math.max(1, endNanos - begun));
                return SameRound.as(
                        known, ready(SameRound.id(known), party, left.compareTo(pollTimeout) < 0 ? left : pollTimeout));
            } catch (MorphogenException e) {
                boolean hasEnded = party.number() == 0 && e.reason() == FailureReason.ROUND_UNKNOWN;
                if (hasEnded || !isBehindOrAway(e) || System.nanoTime() >= endNanos) {
                    throw e;
                }
            }
            pause.accept(pollTimeout.minusNanos(Math.min(pollTimeout.toNanos(), System.nanoTime() - begun)));
            mend.run();
        }
    }

    /** Brings party 0 the publications that it has lost. It names their hashes, so party 1 cannot invent one. */
    private void returnLost(Round known) {
        RoundId id = SameRound.id(known);
        ifPossible(() -> {
            for (RoundPublication lost :
                    party0.find(id).orElseThrow(BothParties::gone).getLostList()) {
                if (party1.find(id)
                        .filter(at1 -> at1.getPublicationsList().contains(lost))
                        .isPresent()) {
                    RoundUpload found = RoundUpload.of(
                            lost.getPublisher(), party1.publication(id, lost.getSha256(), bytes(known, lost)));
                    if (ByteString.copyFrom(found.sha256().bytes()).equals(lost.getSha256())) {
                        party0.publish(id, found);
                    }
                }
            }
        });
    }

    private static long bytes(Round round, RoundPublication publication) {
        RoundPlanMessage plan = round.getPlan();
        int rowBytes = new RoundPlan(
                        plan.getPublishersList(), plan.getValueBytes(), Duration.ofSeconds(plan.getKeepSeconds()))
                .rowBytes();
        return (long) publication.getRecords() * (RoundRecords.HANDLE_BYTES + rowBytes);
    }

    private static boolean isBehindOrAway(MorphogenException e) {
        return e.reason() == FailureReason.DEADLINE_PASSED
                || e.reason() == FailureReason.ROUND_UNKNOWN
                || e.reason().isRetryableAtAnotherCoordinator();
    }

    /** Makes party 1 what party 0 is, if it can be reached and this client has the token for that. */
    private void mend(Round known) {
        RoundId id = SameRound.id(known);
        Round at0 = SameRound.as(known, party0.find(id).orElseThrow(BothParties::gone));
        ifPossible(() -> {
            // A reader deletes nothing: party 0 alone says that the other round of this name has ended.
            Round at1 = tryStartAtParty1(at0);
            if (at1.getId().equals(at0.getId())) {
                copyContent(
                        id,
                        at0,
                        SameRound.as(at0, at1),
                        sha256 -> Optional.of(party0.publication(id, sha256, RoundPlan.MAX_PUBLICATION_BYTES)));
            }
        });
    }

    private static void ifPossible(Runnable mending) {
        try {
            mending.run();
        } catch (MorphogenException e) {
            if (!isBehindOrAway(e) && e.reason() != FailureReason.NOT_ALLOWED) {
                throw e;
            }
        }
    }

    private static Round ready(RoundId id, RoundParty party, Duration time) {
        try {
            return party.await(id, now -> now.getState() == Round.State.READY, time);
        } catch (MorphogenException e) {
            if (e.reason() != FailureReason.DEADLINE_PASSED) {
                throw e;
            }
            Round round = party.find(id).orElseThrow(BothParties::gone);
            if (missing(round).isEmpty()) {
                throw FailureReason.DEADLINE_PASSED.because("All have published, but party " + party.number()
                        + " has not built the round's table yet. If it persists, check its log.");
            }
            throw FailureReason.DEADLINE_PASSED
                    .because("The round is not complete at party "
                            + party.number() + ". Not published yet: "
                            + FailureText.printable(String.join(", ", missing(round)))
                            + ". Wait for them, or finish the round without them.")
                    .with("missing", String.join(",", missing(round)));
        }
    }

    /** Returns for whom a round waits. */
    public static List<String> missing(Round round) {
        return round.getPlan().getPublishersList().stream()
                .filter(publisher -> !round.getLeftOutList().contains(publisher))
                .filter(publisher -> round.getPublicationsList().stream()
                        .noneMatch(publication -> publication.getPublisher().equals(publisher)))
                .toList();
    }

    private static ReadyRound checked(Round at0, Round at1) {
        // Also the seeds and the size must be the same: a client takes them from party 0.
        if (at0.getTable().equals(at1.getTable())) {
            return new ReadyRound(at0, at1);
        }
        Set<RoundPublication> different = new LinkedHashSet<>(at0.getPublicationsList());
        different.addAll(at1.getPublicationsList());
        different.removeIf(one -> at0.getPublicationsList().contains(one)
                && at1.getPublicationsList().contains(one));
        String who = different.isEmpty()
                ? "none, so one of the parties is faulty or lying"
                : FailureText.printable(different.iterator().next().getPublisher());
        throw FailureReason.PARTIES_DISAGREE.because(
                "The parties have different tables for this round. Publisher that sent them different records: " + who
                        + ". Start a new round without any such publisher.");
    }

    /**
     * Makes party 1 what party 0 is.
     *
     * @param records returns a publication by its SHA-256; empty for one that somebody else may bring. Whoever waits for the
     *     round brings what is missing in the end
     */
    private void copy(Round at0, Function<ByteString, Optional<ByteString>> records) {
        copyContent(SameRound.id(at0), at0, startAtParty1(at0), records);
    }

    /** Returns the round as party 1 has it, which refuses an id that it knows from another round. */
    private Round startAtParty1(Round at0) {
        RoundId id = SameRound.id(at0);
        for (int i = 0; i < MAX_TRIES; i++) {
            Round at1 = tryStartAtParty1(at0);
            if (at1.getId().equals(at0.getId())) {
                return SameRound.as(at0, at1);
            }
            // Another round stands there under that name: one that party 0 has ended, or one that it has begun since.
            if (party0.find(id).isEmpty()) {
                throw gone();
            }
            party1.delete(SameRound.id(at1));
        }
        throw FailureReason.CHANGE_IN_PROGRESS.because("Other clients keep starting rounds with the same name.");
    }

    /** Returns what stands at party 1 under the round's name or id. */
    private Round tryStartAtParty1(Round at0) {
        RoundId id = SameRound.id(at0);
        if (!NamedIds.commitsTo(id, at0.getName())) {
            return findAtParty1(at0);
        }
        try {
            return party1.start(at0.getName(), id, at0.getPlan());
        } catch (MorphogenException e) {
            // Rounds end at party 0 first.
            if (e.reason() == FailureReason.ROUND_UNKNOWN && party0.find(id).isPresent()) {
                throw SameRound.exchanged("Party 0 gives '" + at0.getName() + "' the id of a round that has ended.");
            }
            throw e;
        }
    }

    /** A wholly random id may be any old round's, or party 0's own invention. So it is never taken to party 1. */
    private Round findAtParty1(Round at0) {
        RoundId id = SameRound.id(at0);
        Optional<Round> at1 = party1.find(id);
        if (at1.isPresent()) {
            return SameRound.as(at0, at1.get());
        }
        if (party0.find(id).isEmpty()) {
            throw gone();
        }
        throw SameRound.exchanged("Only party 0 knows the id that it gives '" + at0.getName() + "'.");
    }

    private void requireNoOtherAtParty1(Round known) {
        party1.find(SameRound.id(known)).ifPresent(at1 -> SameRound.as(known, at1));
    }

    private void copyContent(RoundId id, Round at0, Round at1, Function<ByteString, Optional<ByteString>> records) {
        for (RoundPublication publication : at0.getPublicationsList()) {
            boolean there = at1.getPublicationsList().stream()
                    .anyMatch(one -> one.getPublisher().equals(publication.getPublisher()));
            if (!there && at1.getState() == Round.State.COLLECTING) {
                Bytes32 sha256 = Bytes32.of(publication.getSha256().toByteArray());
                records.apply(publication.getSha256())
                        .ifPresent(known ->
                                party1.publish(id, new RoundUpload(publication.getPublisher(), sha256, known)));
            }
        }
        if (at0.getState() != Round.State.COLLECTING && at0.getLeftOutCount() > 0) {
            party1.finish(id, at0.getLeftOutList());
        }
    }

    private static MorphogenException gone() {
        return FailureReason.ROUND_UNKNOWN.because("The round has ended, or was never started.");
    }
}
