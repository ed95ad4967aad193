package org.morphogen.deploy.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.upkeep.backup.Backups;
import org.morphogen.node.NodeSettings;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.settings.FormerReading;
import org.morphogen.settings.SettingsFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the settings of a process so that nothing is orphaned: where an earlier release read an id or a path otherwise
 * and stored something under it, that reading stays in force, with a warning that says how to settle it.
 */
final class ServerSettings {
    private static final Logger LOG = LoggerFactory.getLogger(ServerSettings.class);
    /** In a node's folder: the id with which it started last. Earlier releases wrote none. */
    private static final String ID_FILE = "node-id";

    private ServerSettings() {}

    /** Reads the settings of a process that starts now. */
    static <T extends Record> T forStart(Path file, Class<T> type) {
        return forStart(file, type, System.getenv(), LOG::warn);
    }

    static <T extends Record> T forStart(
            Path file, Class<T> type, Map<String, String> environment, Consumer<String> warnings) {
        T settings = explain(file, type, environment, warnings).settings();
        if (settings instanceof NodeSettings node && !storedId(node).equals(Optional.of(node.nodeId()))) {
            try {
                DurableFile.createFolders(node.dataDirectory());
                Files.writeString(node.dataDirectory().resolve(ID_FILE), node.nodeId());
            } catch (IOException e) {
                // A node with a full disk still answers, and reports its disk itself.
                LOG.debug("The node's id could not be recorded: {}", e.toString());
            }
        }
        return settings;
    }

    /** Reads the settings as a start would, and changes no file. */
    static <T extends Record> SettingsFile.Loaded<T> explain(
            Path file, Class<T> type, Map<String, String> environment, Consumer<String> warnings) {
        // The folders come first, since they tell which id was in use.
        T folders = SettingsFile.explain(ServerProcess.requireFile(file), type, environment)
                .settings();
        Predicate<FormerReading> keepsFormer = reading -> {
            String ownFiles = reading.key().equals("backups.to") && folders instanceof CoordinatorSettings coordinator
                    ? Backups.prefix(coordinator.party())
                    : "";
            boolean isKept = reading.hasOnlyFormerFiles(ownFiles) || isFormerId(folders, reading);
            if (isKept || reading.hasFormerFiles(ownFiles)) {
                warnings.accept(advice(reading, isKept));
            }
            return isKept;
        };
        return SettingsFile.explain(file, type, environment, keepsFormer);
    }

    private static boolean isFormerId(Record settings, FormerReading reading) {
        return switch (settings) {
            case NodeSettings node ->
                reading.key().equals("nodeId")
                        && storedId(node)
                                .map(reading.formerly()::equals)
                                .orElseGet(
                                        () -> Files.exists(node.dataDirectory().resolve("cluster.json")));
            case CoordinatorSettings coordinator ->
                reading.key().equals("coordinatorId")
                        && coordinator.hasFilesOf(reading.formerly())
                        && !coordinator.hasFilesOf(reading.now());
            default -> false;
        };
    }

    private static Optional<String> storedId(NodeSettings node) {
        try {
            return Optional.of(Files.readString(node.dataDirectory().resolve(ID_FILE)))
                    .filter(id -> !id.isEmpty());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String advice(FormerReading reading, boolean isKept) {
        String former = reading.key() + ": earlier releases read this as " + reading.formerly();
        if (!isKept) {
            return former + ", which still holds files. " + reading.now() + " is in use; move any files you"
                    + " need there.";
        }
        if (!reading.isPath()) {
            return former + ", and the party knows this process by that id, so it stays in use. Write \""
                    + reading.formerly() + "\" in the settings, with the quotes.";
        }
        return former + ", which holds files and so stays in use. Write that path in the settings"
                + (reading.now().isEmpty()
                        ? "."
                        : ", or stop the process and move the files to " + reading.now() + ".");
    }
}
