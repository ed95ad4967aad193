package org.morphogen.coordinator.admin.cli;

import java.util.ArrayList;
import java.util.List;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * Names what a rebuild does not take over from its snapshot. It takes only the state, so that equal options give equal
 * bytes from any form of input.
 */
final class RebuildWarnings {
    private RebuildWarnings() {}

    static List<String> of(Manifest source, SnapshotPlan plan) {
        List<String> options = new ArrayList<>();
        for (TableManifest table : source.tables()) {
            String name = table.name();
            if (name.equals(StateTables.ACCOUNTS)
                    && plan.state().filter(StatePlan::accounts).isEmpty()) {
                options.add("--accounts");
            } else if (!StateTables.ALL.contains(name)
                    && plan.tables().stream().noneMatch(own -> own.name().equals(name))) {
                options.add("--table " + name);
            }
        }
        if (plan.chunkRows().isEmpty()) {
            source.tables().stream()
                    .filter(table -> table.chunkRows() < table.rowsPerWay())
                    .filter(table -> table.chunkRows() < ChunkGeometry.largestChunkRows(table.rowBytes()))
                    .findFirst()
                    .ifPresent(table -> options.add("--chunk-rows " + table.chunkRows()));
        }
        if (plan.renewBlocks() == Manifest.DEFAULT_RENEW_BLOCKS && source.renewBlocks() != plan.renewBlocks()) {
            options.add("--renew-blocks " + source.renewBlocks());
        }
        LoadLimit.checkBlocksOf(source)
                .filter(blocks -> plan.loadCheckBlocks().isEmpty() && blocks != LoadLimit.DEFAULT_CHECK_BLOCKS)
                .ifPresent(blocks -> options.add("--renew-by-load " + blocks));
        return options.stream()
                .map(option -> "Warning: the snapshot of --state was built with " + option
                        + ", and this build is not. To keep that, repeat the option.")
                .toList();
    }
}
