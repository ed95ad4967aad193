package org.morphogen.party.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.coordinator.following.epoch.StallReason;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.status.Loss;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;

class HealingTest implements Healing.LocalRemedies {
    private static final long MAINNET = 140_000_000_000L;
    private static final long BLOCKS_A_DAY = 7_200;

    private final List<String> done = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final PartyStatus.Builder status = PartyStatus.newBuilder().setLeaderId("a");
    private long seconds;
    private long rejoinSeconds;
    private boolean nodeLoaded = true;
    private boolean nodeHasRows = true;
    private boolean clientDown;
    private boolean falsified;
    private final List<WayBack> ownWays = new ArrayList<>();
    private final Healing healing =
            new Healing(this, this::waysBack, warnings::add, () -> TimeUnit.SECONDS.toNanos(seconds));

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
    void aYoungSnapshotComesFirstAndTheOtherPartyOnlyIfThatStalls() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        offer("renewed-9", WayBack.Source.SNAPSHOT, 1);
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

    @ParameterizedTest
    @CsvSource({"30, 1, reload backup", "30, 7, rejoin after ROWS", "1, 1, reload snapshot", "2, 0, reload backup"})
    void onMainnetTheShortestWayIsTaken(int snapshotDays, int backupDays, String first) throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        offer("snapshot", WayBack.Source.SNAPSHOT, snapshotDays);
        offer("backup", WayBack.Source.BACKUP, backupDays);
        pass(21);
        assertThat(done).containsExactly(first);
    }

    @Test
    void aRestartOfTheOtherSideCausesNoReplayOfADay() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        offer("snapshot", WayBack.Source.SNAPSHOT, 30);
        clientDown = true;
        pass(8600);
        assertThat(done).isEmpty();
        assertThat(healing.isBlocked()).isTrue();

        pass(200);
        assertThat(done).containsExactly("reload snapshot");
    }

    @Test
    void norDoesOneFailureAtTheEndOfALongRejoin() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        offer("snapshot", WayBack.Source.SNAPSHOT, 30);
        rejoinSeconds = 9000;
        falsified = true;
        pass(21);
        pass(60);
        assertThat(done).containsExactly("rejoin after ROWS", "rejoin after ROWS");

        pass(60);
        assertThat(done).endsWith("reload snapshot");
    }

    @Test
    void aWayThatFailsAfterHoursGivesTheOthersTheirTurn() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        offer("snapshot", WayBack.Source.SNAPSHOT, 0);
        offer("backup", WayBack.Source.BACKUP, 1);
        pass(7200);
        status.clearStaged();
        pass(60);
        assertThat(done).containsExactly("reload snapshot", "reload backup");
    }

    @Test
    void theOperatorIsStillCalledAfterAFailedAttemptHasRestartedTheServers() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        falsified = true;
        pass(3000);
        healing.step(Optional.empty());
        pass(21);
        assertThat(healing.isBlocked()).isTrue();
    }

    @Test
    void aNodeThatStopsLoadingCallsTheOperator() throws InterruptedException {
        stall(StallReason.ROWS_LOST);
        nodeLoaded = false;
        for (int left = 9; left > 0; left--) {
            status.getConditionBuilder().setBytesComing(left);
            pass(1700);
            assertThat(healing.isBlocked()).isFalse();
        }
        pass(200);
        assertThat(healing.isBlocked()).isTrue();
    }

    private void offer(String name, WayBack.Source source, int days) {
        ownWays.add(
                new WayBack(name, source.time(MAINNET, days * BLOCKS_A_DAY), () -> Optional.of(() -> reload(name))));
    }

    private List<WayBack> waysBack(Loss loss, PartyStatus now) {
        long head = now.getView().getServing().getHead().getBlockNumber();
        List<WayBack> ways = new ArrayList<>(ownWays);
        ways.add(new WayBack("the other party", WayBack.Source.OTHER_PARTY.time(MAINNET, 0), () -> plan(loss, head)));
        return ways;
    }

    private Optional<WayBack.Work> plan(Loss loss, long head) {
        if (clientDown) {
            throw FailureReason.UNAVAILABLE.because("geth is down at block " + head + ".");
        }
        return Optional.of(() -> {
            done.add("rejoin after " + loss);
            seconds += rejoinSeconds;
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
        status.getViewBuilder().getServingBuilder().setStallCode(reason.code());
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
