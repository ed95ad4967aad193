package org.morphogen.client.internal.round;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.protocol.v1.RoundPublication;
import org.morphogen.protocol.v1.RoundTableInfo;
import org.morphogen.round.RoundId;

/** A party that holds rounds in a map. Before each call, and after it, something else may happen. */
final class ModelParty implements RoundParty {
    private final int number;
    private final Runnable between;
    private final Map<ByteString, Round> rounds = new HashMap<>();
    private final Set<RoundId> ended = new HashSet<>();
    private final Map<ByteString, ByteString> records = new HashMap<>();

    /** @param between runs before and after each call; may call this party too, or throw */
    ModelParty(int number, Runnable between) {
        this.number = number;
        this.between = between;
    }

    private <T> T call(Supplier<T> call) {
        between.run();
        T answer = call.get();
        between.run();
        return answer;
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public Round start(String name, RoundId id, RoundPlanMessage plan) {
        ByteString key = ByteString.copyFrom(id.bytes());
        return call(() -> {
            if (ended.contains(id)) {
                throw unknown();
            }
            return rounds.values().stream()
                    .filter(round -> round.getName().equals(name))
                    .findFirst()
                    .or(() -> Optional.ofNullable(rounds.get(key)))
                    .orElseGet(() -> put(Round.newBuilder()
                            .setId(key)
                            .setName(name)
                            .setPlan(plan)
                            .build()));
        });
    }

    /** Lies about a round from now on. */
    void restate(ByteString id, UnaryOperator<Round.Builder> lie) {
        rounds.put(
                id,
                lie.apply(Objects.requireNonNull(rounds.get(id)).toBuilder()).build());
    }

    /** Stores a round, with the table that follows from it if it is complete. */
    private Round put(Round changed) {
        Round.Builder round = changed.toBuilder();
        if (BothParties.missing(changed).isEmpty()) {
            ByteString all = changed.getId();
            for (RoundPublication publication : changed.getPublicationsList()) {
                all = all.concat(publication.getSha256());
            }
            ByteString digest = ByteString.copyFrom(Sha256.of(all.toByteArray()).bytes());
            round.setState(Round.State.READY)
                    .setTable(RoundTableInfo.newBuilder()
                            .setLeavesPerWay(1)
                            .setMaster(digest)
                            .setSha256(digest));
        }
        rounds.put(changed.getId(), round.build());
        return round.build();
    }

    @Override
    public Round publish(RoundId id, RoundUpload publication) {
        return call(() -> {
            Round round = require(id);
            if (!BothParties.missing(round).contains(publication.publisher())) {
                return round;
            }
            ByteString sha256 = ByteString.copyFrom(publication.sha256().bytes());
            records.put(sha256, publication.records());
            List<RoundPublication> all = new ArrayList<>(round.getPublicationsList());
            all.add(RoundPublication.newBuilder()
                    .setPublisher(publication.publisher())
                    .setSha256(sha256)
                    .build());
            all.sort(Comparator.comparingInt(
                    one -> round.getPlan().getPublishersList().indexOf(one.getPublisher())));
            return put(round.toBuilder()
                    .clearLost()
                    .addAllLost(round.getLostList().stream()
                            .filter(one -> !all.contains(one))
                            .toList())
                    .clearPublications()
                    .addAllPublications(all)
                    .build());
        });
    }

    @Override
    public Round finish(RoundId id, List<String> without) {
        return call(() -> {
            Round round = require(id);
            return put(round.toBuilder()
                    .addAllLeftOut(BothParties.missing(round).stream()
                            .filter(missing -> without.isEmpty() || without.contains(missing))
                            .toList())
                    .build());
        });
    }

    @Override
    public void delete(RoundId id) {
        var ignored = call(() -> rounds.remove(ByteString.copyFrom(id.bytes())) != null && ended.add(id));
    }

    @Override
    public ByteString publication(RoundId id, ByteString sha256, long maxBytes) {
        return call(() -> Objects.requireNonNull(records.get(sha256)));
    }

    @Override
    public List<Round> all() {
        return call(() -> List.copyOf(rounds.values()));
    }

    @Override
    public Optional<Round> find(RoundId id) {
        return call(() -> Optional.ofNullable(rounds.get(ByteString.copyFrom(id.bytes()))));
    }

    @Override
    public Optional<Round> named(String name) {
        return call(() -> rounds.values().stream()
                .filter(round -> round.getName().equals(name))
                .findFirst());
    }

    @Override
    public Round await(RoundId id, Predicate<Round> wanted, Duration time) {
        return call(() -> {
            Round round = require(id);
            if (!wanted.test(round)) {
                throw FailureReason.DEADLINE_PASSED.because("The round is not as wanted.");
            }
            return round;
        });
    }

    private Round require(RoundId id) {
        return Optional.ofNullable(rounds.get(ByteString.copyFrom(id.bytes()))).orElseThrow(ModelParty::unknown);
    }

    private static MorphogenException unknown() {
        return FailureReason.ROUND_UNKNOWN.because("There is no such round.");
    }
}
