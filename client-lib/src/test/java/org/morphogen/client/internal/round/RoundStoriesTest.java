package org.morphogen.client.internal.round;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPublication;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;

/**
 * Seeds decide what happens: publishers die between any two calls and come back with other bytes, others do whole things in
 * between, somebody finishes the round early or ends it. Whatever happens, the parties never state different tables for one id,
 * what was acknowledged is there, and a single client that is left completes the round.
 */
@Tag("slow")
class RoundStoriesTest {
    private static final int STORIES = Integer.getInteger("morphogen.stories", 3_000);
    private static final List<String> PUBLISHERS = List.of("a", "b", "c");
    private static final RoundPlan PLAN = new RoundPlan(PUBLISHERS, 8, Duration.ofHours(1));
    private static final int DEEPEST = 3;
    private static final Set<FailureReason> EXPECTED = Set.of(
            FailureReason.ROUND_UNKNOWN,
            FailureReason.ROUND_DIFFERS,
            FailureReason.ROUND_FINISHED,
            FailureReason.CHANGE_IN_PROGRESS);

    /** A client has died. */
    private static final class Died extends RuntimeException {}

    /** One story: two parties, and what was acknowledged in each round. */
    private static final class Story {
        private final SplittableRandom random;
        private final ModelParty party0 = new ModelParty(0, this::between);
        private final ModelParty party1 = new ModelParty(1, this::between);
        private final Map<RoundId, Map<String, RoundUpload>> acknowledged = new HashMap<>();
        private boolean isOver;
        private int depth;

        Story(long seed) {
            random = new SplittableRandom(seed);
        }

        private void between() {
            if (isOver) {
                return;
            }
            if (random.nextInt(10) == 0) {
                throw new Died();
            }
            if (depth < DEEPEST && random.nextInt(6) == 0) {
                depth++;
                someClient();
                depth--;
            }
        }

        void someClient() {
            try {
                BothParties both = new BothParties(party0, party1, time -> {});
                Round started = both.start("round", PLAN);
                int what = random.nextInt(20);
                if (what == 0) {
                    both.delete(started);
                } else if (what == 1) {
                    var ignored = both.finish(started, List.of());
                } else {
                    publish(both, started, PUBLISHERS.get(random.nextInt(PUBLISHERS.size())), random.nextInt(2));
                }
            } catch (Died e) {
                // The next client finds what this one has left.
            } catch (MorphogenException e) {
                assertThat(EXPECTED).as(e.getMessage()).contains(e.reason());
            }
        }

        private void publish(BothParties both, Round started, String publisher, int version) {
            RoundUpload publication = RoundUpload.of(publisher, ByteString.copyFromUtf8(publisher + version));
            both.publish(started, publication);
            acknowledged.computeIfAbsent(id(started), round -> new HashMap<>()).put(publisher, publication);
        }

        /** One client is left, and nobody dies any more. */
        void end() {
            isOver = true;
            BothParties both = new BothParties(party0, party1, time -> {});
            Round started = both.start("round", PLAN);
            for (String publisher : PUBLISHERS) {
                try {
                    publish(both, started, publisher, 0);
                } catch (MorphogenException e) {
                    assertThat(EXPECTED).as(e.getMessage()).contains(e.reason());
                }
            }
            BothParties.ReadyRound ready = both.await(started, Duration.ofSeconds(20));
            assertThat(ready.at0().getTable()).isEqualTo(ready.at1().getTable());
            Map<String, ByteString> there = new HashMap<>();
            for (RoundPublication publication : ready.at0().getPublicationsList()) {
                there.put(publication.getPublisher(), publication.getSha256());
            }
            acknowledged
                    .getOrDefault(id(started), Map.of())
                    .forEach((publisher, publication) -> assertThat(there)
                            .containsEntry(
                                    publisher,
                                    ByteString.copyFrom(publication.sha256().bytes())));
        }

        private static RoundId id(Round round) {
            return RoundId.of(round.getId().toByteArray());
        }
    }

    @Test
    void oneClientThatIsLeftCompletesTheRoundAtBothParties() {
        long first = Seeds.seed();
        for (long seed = first; seed < first + STORIES; seed++) {
            try {
                Story story = new Story(seed);
                for (int client = 0; client < 6; client++) {
                    story.someClient();
                }
                story.end();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }
}
