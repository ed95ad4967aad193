package org.morphogen.party.setup;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.building.state.ExportSurvey;
import org.morphogen.coordinator.cluster.placement.Forecast;
import org.morphogen.coordinator.feed.live.StateLookup;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.status.PartyProgress;

/** The first party's snapshot, built from an export or a genesis file. */
record BuiltSnapshot(Path state, Optional<URI> client, SnapshotCommands commands, PartyProgress progress)
        implements FirstSnapshot {
    /** That of mainnet, which has the least room for growth: an estimate must not refuse a state that fits. */
    private static final int ROW_BYTES_PER_LEAF = 59;

    @Override
    public Forecast forecast() throws IOException {
        progress.phase("Estimating the size of the state.");
        return new Forecast(
                0,
                ExportSurvey.of(state)
                        .map(survey -> survey.leaves() * ROW_BYTES_PER_LEAF + codeBytes(survey))
                        .orElse(0L));
    }

    private long codeBytes(ExportSurvey survey) {
        if (client.isEmpty() || survey.codes() == 0) {
            return 0;
        }
        try (StateLookup lookup = new StateLookup(client.get())) {
            IntSummaryStatistics lengths = survey.codeSample().stream()
                    .mapToInt(hash -> lookup.code(List.of(hash)).getFirst().length)
                    .summaryStatistics();
            if (lengths.getMin() == 0) {
                throw FailureReason.SETTINGS_INVALID
                        .because("--state: " + state + " has contracts whose code the execution client lacks:"
                                + " either it was exported from another chain, or the client is not synced.")
                        .advising("Export the state from the geth instance given in --ethereum-node.");
            }
            return Math.round(lengths.getAverage() * survey.codes());
        }
    }

    @Override
    public void make() throws IOException, InterruptedException {
        progress.phase("Building the snapshot.");
        List<String> arguments = new ArrayList<>(List.of(
                "build", "--state=" + state, "--out=" + commands.folder().firstSnapshot()));
        if (client.isEmpty()) {
            // Without a chain, the block is only a label.
            arguments.addAll(List.of("--block-number=1", "--block-hash=0x" + "11".repeat(Bytes32.LENGTH)));
        }
        SnapshotCommands.requireDone("The build", commands.run(client, arguments.toArray(String[]::new)));
    }
}
