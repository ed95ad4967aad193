package org.morphogen.party.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.morphogen.party.settings.CommandLines;
import org.morphogen.protocol.v1.CatchUp;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;

class StatusReporterTest {
    private final StringWriter out = new StringWriter();
    private final PartyProgress progress =
            new PartyProgress(CommandLines.options("--other=pir.b.example"), new PrintWriter(out));
    private boolean paired = true;
    private final AtomicLong nanos = new AtomicLong();
    private final StatusReporter reporter = new StatusReporter(progress, nanos::get);

    @Test
    void aPartyThatServesIsQuiet() {
        for (int block = 1; block <= 100; block++) {
            report(block, PartyCondition.newBuilder().setState(PartyCondition.State.SERVING));
        }

        assertThat(out.toString()).hasLineCount(2);
        assertThat(progress.frontPage())
                .contains("SERVING at block 100.", "morphogen gateway 127.0.0.1:7400 pir.b.example");
    }

    @Test
    void problemsAreToldOnceAndToTheOperatorAlone() {
        progress.chain("<script>");
        for (int block = 1; block <= 14; block++) {
            report(
                    block,
                    PartyCondition.newBuilder()
                            .setState(PartyCondition.State.DEGRADED)
                            .addProblems(Problem.newBuilder()
                                    .setKind(Problem.Kind.HEAD_BEHIND)
                                    .setDescription("geth.internal " + block))
                            .addCatchUps(CatchUp.newBuilder().setBlock(block)));
        }

        assertThat(out.toString()).containsOnlyOnce("geth.internal");
        assertThat(out.toString().lines())
                .filteredOn(line -> line.contains("catching up"))
                .hasSize(3);
        assertThat(progress.frontPage())
                .contains("DEGRADED", "&lt;script&gt;")
                .containsOnlyOnce("<script>")
                .doesNotContain("geth.internal");
    }

    @Test
    void aNodeHasHalfAnHourToLoadBeforeItCountsAsLost() {
        PartyCondition.Builder down = PartyCondition.newBuilder()
                .setState(PartyCondition.State.DOWN)
                .addProblems(Problem.newBuilder().setKind(Problem.Kind.SHARD_DOWN));

        report(149, down);
        assertThat(out.toString()).contains("Loading the rows").doesNotContain("DOWN");
        report(150, down);
        assertThat(out.toString()).contains("SHARD_DOWN");
    }

    @Test
    void aPartyWithoutItsPartnerSaysThatLookupsFail() {
        report(
                1,
                PartyCondition.newBuilder()
                        .setState(PartyCondition.State.DOWN)
                        .addProblems(Problem.newBuilder().setKind(Problem.Kind.OTHER_PARTY_AWAY)));

        assertThat(progress.frontPage()).contains("lookups fail").doesNotContain("Ready");
    }

    @Test
    void aFirstStartIsNoOutage() {
        paired = false;
        report(
                1,
                PartyCondition.newBuilder()
                        .setState(PartyCondition.State.DOWN)
                        .addProblems(Problem.newBuilder()
                                .setKind(Problem.Kind.OTHER_PARTY_AWAY)
                                .setAdvice("Tell the operator."))
                        .addProblems(Problem.newBuilder().setKind(Problem.Kind.HEAD_BEHIND)));
        assertThat(out.toString())
                .contains("caught up", "until it has joined")
                .doesNotContain("DOWN", "Tell the operator");
    }

    @Test
    void aMembersFailureIsToldOnceItsCauseIsKnown() {
        progress.name("a.example,b.example");
        PartyCondition.Builder condition = PartyCondition.newBuilder().setState(PartyCondition.State.DEGRADED);
        condition.addProblemsBuilder().setKind(Problem.Kind.NODE_UNREACHABLE);
        report(1, condition);
        condition.getProblemsBuilder(0).setCausedBy(Problem.Kind.NODE_SHUT_OUT);
        condition.addProblemsBuilder().setKind(Problem.Kind.NODE_SHUT_OUT);
        for (int block = 2; block < 10; block++) {
            report(block, condition);
        }

        assertThat(out.toString()).hasLineCount(2).contains("DEGRADED", "NODE_SHUT_OUT");
    }

    private void report(int block, PartyCondition.Builder condition) {
        nanos.set(Duration.ofSeconds(12L * block).toNanos());
        PartyStatus.Builder status = PartyStatus.newBuilder().setCondition(condition);
        status.getViewBuilder().getServingBuilder().getHeadBuilder().setBlockNumber(block);
        reporter.report(status.build(), paired, false);
    }
}
