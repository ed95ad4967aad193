package org.morphogen.deploy.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.morphogen.client.ClientSettings;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.upkeep.backup.BackupSettings;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.NodeSettings;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.memory.MachineMemory;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.web.WebSocketServer;
import org.morphogen.server.zookeeper.ZooKeeperConnection;
import org.morphogen.transport.Expiry;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.RoundToken;

/** The checks that a process makes of its settings when it starts, made without starting it. */
final class StartChecks {
    private final List<String> mistakes = new ArrayList<>();
    private final Consumer<String> warnings;

    private StartChecks(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Returns what would keep the process from starting; what may be mended by then is only a warning. */
    static List<String> mistakes(Record settings, Consumer<String> warnings) {
        StartChecks checks = new StartChecks(warnings);
        switch (settings) {
            case NodeSettings node -> checks.node(node);
            case CoordinatorSettings coordinator -> checks.coordinator(coordinator);
            case ClientSettings client -> {
                checks.run(() -> GrpcChannels.checkClient(client.party0().tls()));
                checks.run(() -> GrpcChannels.checkClient(client.party1().tls()));
            }
            case AdminSettings admin -> checks.run(() -> GrpcChannels.checkClient(admin.tls()));
            default -> throw new IllegalArgumentException(settings.getClass().getName());
        }
        checks.expiredCertificates();
        return List.copyOf(checks.mistakes);
    }

    private void node(NodeSettings node) {
        run(() -> GrpcServers.check(Role.NODE, node.listen(), node.tls(), node.clients()));
        run(() -> node.web().ifPresent(web -> WebSocketServer.check(web, node.clients())));
        run(() -> ZooKeeperConnection.check(node.zookeeper()));
        run(() -> engineAndMemory(node));
        folder("dataDirectory", node.dataDirectory());
    }

    private void coordinator(CoordinatorSettings settings) {
        run(() -> GrpcServers.check(Role.COORDINATOR, settings.listen(), settings.tls(), settings.clients()));
        run(() -> settings.web().ifPresent(web -> WebSocketServer.check(web, settings.clients())));
        run(() -> ZooKeeperConnection.check(settings.zookeeper()));
        run(() -> settings.otherParty().ifPresent(other -> GrpcChannels.checkClient(other.tls())));
        run(() -> GrpcChannels.checkClient(settings.probe().tls()));
        if (settings.otherParty()
                .filter(other ->
                        other.coordinators().contains(settings.advertise().orElse(settings.listen())))
                .isPresent()) {
            warnings.accept("otherParty.coordinators names this coordinator itself, so 'admin status' will say DOWN.");
        }
        if (settings.rounds().isOn()) {
            run(() -> RoundToken.check(
                    settings.rounds().token(), settings.rounds().readerToken()));
        }
        settings.joinToken().ifPresent(file -> run(() -> JoinToken.check(file)));
        folder("snapshots", settings.snapshots());
        settings.backups().ifPresent(this::backups);
        settings.blockFile()
                .filter(file -> !Files.isReadable(file))
                .ifPresent(file ->
                        warnings.accept("blockFile: " + file + " cannot be read, so it supplies" + " no blocks."));
    }

    private void backups(BackupSettings backups) {
        run(() -> SnapshotStore.at(backups.to()).absence().ifPresent(why -> warnings.accept("backups.to: " + why)));
    }

    /** A folder that the process creates if it is missing. */
    private void folder(String key, Path folder) {
        Path there = folder;
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        if (!Files.isDirectory(there)) {
            mistakes.add(key + ": " + there + " is a file, not a folder.");
        } else if (!Files.isWritable(there)) {
            warnings.accept(key + ": this user cannot write to " + there + "; the user who runs the process"
                    + " needs write access.");
        }
    }

    /** Of the files that the other checks have read. */
    private void expiredCertificates() {
        Instant now = Instant.now();
        Expiry.ends().forEach((file, end) -> {
            if (end.isBefore(now)) {
                mistakes.add(file + ": its certificate expired at " + end + ".");
            }
        });
    }

    /** A GPU's memory is not the machine's. */
    private static void engineAndMemory(NodeSettings node) {
        long bytes = node.memory().bytes();
        EngineChoice choice = node.engine() == EngineChoice.AUTO ? EngineChoice.CUDA : node.engine();
        switch (choice.find(node.requiredGpuBytes())) {
            case EngineAvailability.Available found -> {
                found.engine().close();
                if (choice == EngineChoice.CUDA) {
                    return;
                }
            }
            case EngineAvailability.Unavailable lacks -> {
                if (node.engine() != EngineChoice.AUTO) {
                    throw FailureReason.SETTINGS_INVALID.because(choice.refusal(lacks));
                }
            }
        }
        MachineMemory.requireAtLeast(bytes);
    }

    private void run(Runnable check) {
        try {
            check.run();
        } catch (MorphogenException e) {
            mistakes.add(String.valueOf(e.getMessage()));
        }
    }
}
