package org.morphogen.party.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.party.machines.Machines;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.party.servers.PartyServers;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.servers.Supervisor;
import org.morphogen.party.settings.CommandLines;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

class SelfHealingTest {
    @TempDir
    private Path root;

    @Test
    void serversThatCannotStartAgainCallTheOperator() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        // Nothing can take the place of the snapshots, as on a disk that is read-only.
        Files.createDirectory(folder.rejoined());
        Files.createFile(folder.snapshots());
        PartyOptions options = CommandLines.options("--no-rejoin");
        StringWriter out = new StringWriter();
        PartyProgress progress = new PartyProgress(options, new PrintWriter(out));
        SimpleMeterRegistry metrics = new SimpleMeterRegistry();
        Supervisor supervisor = new Supervisor(root.resolve("no-launcher"), folder, _ -> {});
        PartyHealth unknown = PartyHealth.down(PartyHealth.Code.COORDINATOR_UNREACHABLE);
        try (SelfHealing healing = new SelfHealing(
                options,
                new SnapshotCommands(supervisor, folder),
                new PartyServers(supervisor, options.ports(), folder, progress, metrics, Optional.empty()),
                Machines.alone(new AdminSettings(List.of(new Endpoint("127.0.0.1", 1)), TlsSettings.NONE)),
                progress,
                metrics)) {
            assertThat(healing.complete(unknown).reasons()).containsExactly("REJOINING");

            healing.start();
            await().until(() -> {
                healing.observe(Optional.empty());
                return out.toString().contains("cannot access its files");
            });

            assertThat(healing.complete(unknown).reasons()).containsExactly("CANNOT_HEAL");
        }
    }
}
