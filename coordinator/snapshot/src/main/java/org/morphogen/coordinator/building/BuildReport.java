package org.morphogen.coordinator.building;

import java.util.Optional;
import org.morphogen.coordinator.building.state.StateSummary;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * The result of a snapshot build.
 *
 * @param snapshot the finished snapshot
 * @param state what the state had, if the snapshot has one
 */
public record BuildReport(SnapshotDirectory snapshot, Optional<StateSummary> state) {}
