package org.morphogen.party;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.following.epoch.StallReason;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;

class HealingTest implements Healing.LocalRemedies {
    private final List<String> done = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final PartyStatus.Builder status = PartyStatus.newBuilder().setLeaderId("a");
    private long seconds;
    private boolean nodeLoaded = true;
    private boolean nodeHasRows = true;
    private boolean clientDown;
    private boolean falsified;
    private final Healing healing =
            new Healing(this, this::plan, warnings::add, () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void nothingThatTheOtherPartyCausesIsALoss() throws InterruptedException {
        stall(StallReason.NONE);
        for (Problem.Kind kind : List.of(
                Problem.Kind.ROWS_DIFFER,
                Problem.Kind.NO_COMMON_BLOCK,
                Problem.Kind.OTHER_PARTY_AWAY,
                Problem.Kind.BLOCK_TOO_OLD)) {
            problem(kind);
        }
        pass(3600);
        // The other party's archive can offer wrong changes of a block.
        stall(StallReason.WRONG_STATE);
        pass(3600);
        assertThat(done).isEmpty();
    }

    @Test
    void theOwnSnapshotComesFirstAndTheOtherPartyOnlyIfThatStalls() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        status.setReloadableSnapshot("renewed-9");
        pass(3600);
        assertThat(done).containsExactly("reload renewed-9");
        status.getStagedBuilder().setStalled("The archive has a gap.");
        pass(3600);
        assertThat(done).containsExactly("reload renewed-9", "rejoin after ROWS", "reload first");
    }

    @Test
    void recordsAreRebuiltOnceTheNodeHasLoaded() throws InterruptedException {
        stall(StallReason.NONE);
        problem(Problem.Kind.RECORDS_LOST);
        nodeLoaded = false;
        pass(3600);
        assertThat(done).isEmpty();
        nodeLoaded = true;
        pass(3600);
        assertThat(done).containsExactly("adopt");

        problem(Problem.Kind.RECORDS_LOST);
        nodeHasRows = false;
        pass(60);
        assertThat(done).containsExactly("adopt", "rejoin after RECORDS", "reload first");
    }

    @Test
    void aHeadThatMovesOrAnUnknownStatusConfirmsNothing() throws InterruptedException {
        stall(StallReason.NO_BLOCKS);
        for (int block = 1; block < 20; block++) {
            status.getViewBuilder().getServingBuilder().getHeadBuilder().setBlockNumber(block);
            pass(12);
            healing.step(Optional.empty());
            pass(12);
        }
        assertThat(done).isEmpty();
    }

    @Test
    void anObstacleCostsNoAttemptAndFailuresBackOff() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        clientDown = true;
        pass(86_400);
        assertThat(done).isEmpty();
        assertThat(healing.isBlocked()).isTrue();
        assertThat(warnings.getLast()).contains("lost rows", "geth is down");

        clientDown = false;
        falsified = true;
        pass(21);
        assertThat(done).hasSize(1);
        pass(86_400);
        assertThat(done).hasSize(12);
    }

    private Optional<Healing.Work> plan(Loss loss, long head) {
        if (clientDown) {
            throw FailureReason.UNAVAILABLE.because("geth is down at block " + head + ".");
        }
        return Optional.of(() -> {
            done.add("rejoin after " + loss);
            if (falsified) {
                throw FailureReason.SNAPSHOT_INVALID.because("It is falsified.");
            }
            status.clear().setLeaderId("a");
        });
    }

    @Override
    public boolean hasNodeLoaded() {
        return nodeLoaded;
    }

    @Override
    public void adopt() {
        if (!nodeHasRows) {
            throw FailureReason.UNAVAILABLE.because("The node holds nothing.");
        }
        done.add("adopt");
        status.clearCondition();
    }

    @Override
    public void reload(String snapshot) {
        done.add("reload " + snapshot);
        status.getStagedBuilder().setSnapshot(snapshot);
    }

    private void stall(StallReason reason) {
        status.getViewBuilder().getServingBuilder().setStalled(reason.sentence());
    }

    private void problem(Problem.Kind kind) {
        status.getConditionBuilder().addProblemsBuilder().setKind(kind);
    }

    private void pass(int time) throws InterruptedException {
        for (long end = seconds + time; seconds < end; seconds++) {
            healing.step(Optional.of(status.build()));
        }
    }
}
