package org.morphogen.client.round;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.internal.round.OpenRound;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;

/**
 * Keys and values that several publishers put together. When all have published, the round never changes again, and everybody
 * can read it; neither party learns which keys. Thread-safe.
 */
public final class Round {
    private final String name;
    private final OpenRound round;

    Round(String name, OpenRound round) {
        this.name = name;
        this.round = round;
    }

    /** Returns the round's name. */
    public String name() {
        return name;
    }

    /** Returns the round's id. */
    public RoundId id() {
        return round.id();
    }

    /** Returns for whom the round waits, and how long values may be. */
    public RoundPlan plan() {
        return round.plan();
    }

    /**
     * Puts all pairs of one publisher into the round, or none. Returns when both parties have them. Without pairs it only tells
     * the others that this publisher is done. Can be repeated with the same pairs.
     *
     * @throws MorphogenException ROUND_DIFFERS if the publisher has published something else before: the first stands.
     *     ROUND_FINISHED if the round goes on without this publisher. REQUEST_TOO_LARGE or CAPACITY_LACKING if there is no room
     */
    public void publish(String publisher, Map<PlainKey, byte[]> pairs) {
        round.publish(
                publisher,
                pairs.entrySet().stream()
                        .map(pair -> new OpenRound.Pair(
                                ByteString.copyFrom(pair.getKey().secretBytes()), ByteString.copyFrom(pair.getValue())))
                        .toList());
    }

    /**
     * Waits until all have published and both parties can answer.
     *
     * @throws MorphogenException DEADLINE_PASSED, naming who is missing; PARTIES_DISAGREE, naming who gave the parties
     *     different bytes; ROUND_UNKNOWN if the round has ended
     */
    public void await(Duration time) {
        round.await(time);
    }

    /** Goes on without those who have not published yet. */
    public void finish() {
        round.finish(List.of());
    }

    /** Goes on without these publishers, as far as they have not published yet. */
    public void finishWithout(Collection<String> publishers) {
        if (!publishers.isEmpty()) {
            round.finish(List.copyOf(publishers));
        }
    }

    /** Reads one key; empty if nobody has published it. */
    public Optional<byte[]> lookup(PlainKey key) {
        return Optional.ofNullable(lookupAll(List.of(key)).get(key));
    }

    /**
     * Reads many keys. Those that nobody has published are not in the outcome. The parties see about how many keys there are:
     * up to 7, 31, 127 or 255, and how many times 255. Where the whole table takes fewer bytes, it is fetched instead, once.
     */
    public Map<PlainKey, byte[]> lookupAll(Collection<PlainKey> keys) {
        List<PlainKey> asked = List.copyOf(keys);
        List<Optional<byte[]>> values =
                round.read(asked.stream().map(PlainKey::secretBytes).toList());
        Map<PlainKey, byte[]> found = new LinkedHashMap<>();
        for (int i = 0; i < asked.size(); i++) {
            PlainKey key = asked.get(i);
            values.get(i).ifPresent(value -> found.put(key, value));
        }
        return found;
    }

    /** Reads keys that must be there; fails with PARTY_MISBEHAVES if one is not, since then a party hides it. */
    public Map<PlainKey, byte[]> lookupPresent(Collection<PlainKey> keys) {
        Map<PlainKey, byte[]> found = lookupAll(keys);
        long missing = keys.stream().filter(key -> !found.containsKey(key)).count();
        if (missing > 0) {
            throw FailureReason.PARTY_MISBEHAVES.because(
                    missing + " required keys are missing from the round: a party is hiding them or is faulty.");
        }
        return found;
    }

    /** Fetches the whole table, once. After that, nobody sees how much this program reads, nor when. */
    public void table() {
        round.fetchAll();
    }

    /** Ends the round at both parties. */
    public void delete() {
        round.delete();
    }
}
