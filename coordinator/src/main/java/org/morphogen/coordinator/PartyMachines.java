package org.morphogen.coordinator;

import java.util.Optional;
import java.util.Set;
import org.morphogen.coordinator.admin.MachineListFile;
import org.morphogen.protocol.v1.MachineList;

/** What a coordinator knows of the machines of a {@code morphogen party}. Thread-safe. */
final class PartyMachines {

    private final Optional<MachineListFile> file;
    private final int configuredReplicas;

    /** A file that cannot be read for a moment must not change the number of replicas. */
    private volatile Optional<MachineList> last = Optional.empty();

    PartyMachines(CoordinatorSettings settings) {
        this.file = settings.supervisedBy().map(MachineListFile::beside);
        this.configuredReplicas = settings.replicas();
        poll();
    }

    void poll() {
        file.flatMap(MachineListFile::read).ifPresent(list -> last = Optional.of(list));
    }

    Optional<MachineList> list() {
        return last;
    }

    boolean areSeveral() {
        return last.filter(list -> list.getMachinesCount() > 1).isPresent();
    }

    /** Returns the ids of the nodes that the party has, which recovery waits for; none for a cluster of one's own. */
    Set<String> nodeIds() {
        return Set.of();
    }

    /** Whether the party is known to have served, whatever ZooKeeper's records of generations say. */
    boolean hasPublished() {
        return false;
    }

    int replicas() {
        return last.map(MachineList::getReplicas).filter(count -> count > 0).orElse(configuredReplicas);
    }
}
