package org.morphogen.deploy.genesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.BuildReport;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.snapshot.TableManifest;

/** Builds the whole state of Ethereum's first block, with its tries. */
class MainnetStateTest {
    @TempDir
    Path folder;

    @Test
    void genesisFileLeadsToTheStateRootOfBlockZero() throws IOException {
        String accounts = MainnetGenesis.balances().entrySet().stream()
                .map(account -> "\"" + account.getKey() + "\":{\"balance\":\"" + account.getValue() + "\"}")
                .collect(Collectors.joining(",\n"));
        Path genesis = Files.writeString(folder.resolve("genesis.json"), "{\"alloc\":{" + accounts + "}}");

        // The given state root is compared with the one that comes out.
        BuildReport report = SnapshotBuilder.build(
                SnapshotPlan.ofState(
                        new SnapshotBlock.Given(MainnetGenesis.BLOCK),
                        new StatePlan(TableInput.file(genesis), Optional.empty(), Optional.empty(), false)),
                folder.resolve("snapshot"),
                BuildListener.SILENT);

        assertThat(report.state().orElseThrow().stateRoot()).isEqualTo(MainnetGenesis.BLOCK.stateRoot());
        assertThat(report.state().orElseThrow().accounts().leaves()).isEqualTo(MainnetGenesis.ACCOUNTS);
        assertThat(report.snapshot().manifest().tables().stream()
                        .collect(Collectors.toMap(TableManifest::name, TableManifest::keys)))
                .containsEntry("account-branches", 17L)
                .containsEntry("account-groups", 256L)
                .containsEntry("slot-groups", 0L)
                .containsEntry("code", 0L);
    }
}
