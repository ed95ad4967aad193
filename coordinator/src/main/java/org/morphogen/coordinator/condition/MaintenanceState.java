package org.morphogen.coordinator.condition;

import java.util.List;
import org.morphogen.coordinator.comparison.Difference;
import org.morphogen.protocol.v1.RenewalStatus;

/**
 * How far a coordinator is with what it does for its party beside blocks.
 *
 * @param renewal the next generation
 * @param backupProblem what is wrong with the backups; empty if nothing is
 * @param differences rows that differ although they should be equal; only the leader knows
 */
public record MaintenanceState(RenewalStatus renewal, String backupProblem, List<Difference> differences) {
    /** Nothing is due, and nothing is wrong. */
    public static final MaintenanceState NONE = new MaintenanceState(RenewalStatus.getDefaultInstance(), "", List.of());

    public MaintenanceState {
        differences = List.copyOf(differences);
    }
}
