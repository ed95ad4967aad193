package org.morphogen.coordinator.building;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.bintree.Leaf;
import org.morphogen.bintree.Piece;
import org.morphogen.bintree.Zone;
import org.morphogen.coordinator.building.journal.BuildJournal;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.sizing.BinaryForecast;
import org.morphogen.coordinator.building.sizing.StateForecast;
import org.morphogen.coordinator.building.sizing.TableSizing;
import org.morphogen.coordinator.building.state.BinaryReading;
import org.morphogen.coordinator.building.state.BuildFiles;
import org.morphogen.coordinator.building.state.CodeCollector;
import org.morphogen.coordinator.building.state.StateInputs;
import org.morphogen.coordinator.building.state.StateReading;
import org.morphogen.coordinator.building.state.StateSource;
import org.morphogen.coordinator.building.state.StateSummary;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.coordinator.building.table.TableBuilder;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.coordinator.feed.live.StateLookup;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.TrieCounts;

/** Reads the whole state of a chain, then its code, and sizes its tables. Each step is kept if the build stops. */
record StateStage(
        StatePlan plan, BuildFiles files, BuildJournal journal, BuildWorkers workers, BuildListener listener) {
    private static final int MIN_LEVELS = 8;

    /** Reads the state unless that is done. */
    StateSummary read() throws IOException {
        Optional<StateSummary> before = journal.find("state", StateSummary.class);
        if (before.isPresent()) {
            return before.get();
        }
        try (StateSource source = plan.state().open(files.folder(), workers, listener)) {
            Optional<Iterator<Leaf>> binary = source.binaryLeaves();
            if (binary.isPresent() && plan.accounts()) {
                throw FailureReason.SETTINGS_INVALID.because(
                        "accounts: a chain with the binary tree cannot have that table. Leave the option out.");
            }
            StateSummary summary = binary.isPresent()
                    ? new BinaryReading(files).read(binary.get(), source)
                    : new StateReading(files, journal, StatePlan.LIMIT, plan.accounts(), plan.bytesPerSave())
                            .read(source, workers, listener);
            journal.done("state", summary);
            Files.deleteIfExists(files.contracts());
            return summary;
        }
    }

    /** Collects the code, unless that is already done. */
    void collectCode(Optional<StateLookup> node) throws IOException {
        if (journal.find("code", Boolean.class).isPresent()) {
            return;
        }
        try (CodeCollector collector = new CodeCollector(files, listener)) {
            if (collector.missing() > 0 && plan.code().isPresent()) {
                try (StateSource source = StateInputs.open(plan.code().get(), files.folder())) {
                    collector.addFrom(source, workers);
                }
            }
            if (collector.missing() > 0 && node.isPresent()) {
                collector.addFrom(node.get()::code);
            }
            collector.finish();
        }
        journal.done("code", true);
    }

    /** Returns the room of each table; none under fixed sizing. The sizing can change until a table is sorted. */
    StateForecast.Rooms rooms(StateSummary summary) throws IOException {
        StateForecast.Rooms none = new StateForecast.Rooms(Map.of());
        if (StateTables.ALL.stream().anyMatch(table -> TableBuilder.isSorted(journal, table))) {
            // The journal of a build that an earlier release began may lack this step.
            StateForecast.Rooms before =
                    journal.find("rooms", StateForecast.Rooms.class).orElse(none);
            requireSizing(before.equals(none) ? TableSizing.FIXED : TableSizing.FORECAST);
            return before;
        }
        StateForecast.Rooms rooms = switch (plan.sizing()) {
            case FIXED -> none;
            case FORECAST ->
                summary.hasBinaryTree()
                        ? new BinaryForecast(files).rooms(summary)
                        : new StateForecast(files, StatePlan.LIMIT, workers).rooms(summary, plan.accounts());
        };
        journal.done("rooms", rooms);
        return rooms;
    }

    private void requireSizing(TableSizing begun) {
        if (begun != plan.sizing()) {
            throw FailureReason.SETTINGS_INVALID.because("sizing: the unfinished build uses a different sizing."
                    + " Finish it with --sizing " + begun + ", or remove its folder "
                    + files.folder().getParent() + ".");
        }
    }

    /** Returns the manifest's entries for the tries. */
    static List<TrieManifest> tries(StateSummary summary) {
        if (summary.hasBinaryTree()) {
            return Stream.of(Zone.values())
                    .map(zone -> new TrieManifest(
                            zone.label(),
                            TrieManifest.BINARY,
                            StateTables.branchesOf(zone),
                            StateTables.groupsOf(zone),
                            Piece.LIMIT,
                            levels(summary.of(zone))))
                    .toList();
        }
        return List.of(
                new TrieManifest(
                        "accounts",
                        "account",
                        StateTables.ACCOUNT_BRANCHES,
                        StateTables.ACCOUNT_GROUPS,
                        StatePlan.LIMIT,
                        levels(summary.accounts())),
                new TrieManifest(
                        "slots",
                        "slot",
                        StateTables.SLOT_BRANCHES,
                        StateTables.SLOT_GROUPS,
                        StatePlan.LIMIT,
                        levels(summary.slots())));
    }

    /** Returns two more levels than the longest prefix of a branch needs, since tries grow. */
    private static int levels(TrieCounts counts) {
        return Math.max(MIN_LEVELS, counts.longestBranchPrefix() + 1 + 2);
    }
}
