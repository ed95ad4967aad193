package org.morphogen.client.internal.round;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.Round;
import org.morphogen.round.RoundPlan;

/** A party has lost publications whose publishers are gone, and a client waits for the round. */
class LostPublicationsTest {
    private static final Duration TIME = Duration.ofSeconds(20);
    private static final int MAX_PAUSES = 5;

    private final ModelParty party0 = new ModelParty(0, () -> {});
    private final ModelParty party1 = new ModelParty(1, () -> {});
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private int pauses;
    private final BothParties both = new BothParties(party0, party1, _ -> {
        if (++pauses > MAX_PAUSES) {
            throw new IllegalStateException("still waiting");
        }
    });
    private final Round started = both.start("step", RoundPlan.of("a", "b"));
    private final OpenRound round = new OpenRound(started, new byte[32], both, List.of(), executor, TIME);

    @AfterEach
    void stop() {
        executor.close();
    }

    @Test
    void eachPartyGetsFromTheOtherWhatItHasLost() {
        publish("a");
        publish("b");
        Round whole = party0.all().getFirst();
        party0.restate(
                started.getId(),
                stated -> collecting(stated.addLost(stated.getPublications(0)).removePublications(0)));
        party1.restate(started.getId(), stated -> collecting(stated.removePublications(1)));

        round.await(TIME);

        assertThat(party0.all()).containsExactly(whole);
        assertThat(party1.all()).containsExactly(whole);
    }

    @Test
    void whatPartyOneInventsIsNotTakenToPartyZero() {
        publish("a");
        // Whoever has the secret can make a publication that looks like its publisher's.
        publish("b");
        party0.restate(started.getId(), stated -> collecting(stated.removePublications(1)));

        assertThatThrownBy(() -> round.await(TIME)).hasMessage("still waiting");

        assertThat(BothParties.missing(party0.all().getFirst())).containsExactly("b");
    }

    private void publish(String publisher) {
        ByteString text = ByteString.copyFromUtf8(publisher);
        round.publish(publisher, List.of(new OpenRound.Pair(text, text)));
    }

    private static Round.Builder collecting(Round.Builder round) {
        return round.setState(Round.State.COLLECTING).clearTable();
    }
}
