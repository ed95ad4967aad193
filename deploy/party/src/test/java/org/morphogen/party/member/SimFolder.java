package org.morphogen.party.member;

import java.util.List;
import java.util.Map;
import org.morphogen.hash.Bytes32;

/** A copy of a simulated machine's whole folder. */
final class SimFolder {

    private final SimMachine machine;
    private final Roster roster;
    private final Map<Integer, Roster> reminders;
    private final SimEnsemble.Server zooKeeper;
    private final Map<Bytes32, SimSources.Snapshot> library;
    private final List<SimNode.Rows> rows;

    SimFolder(SimMachine machine) {
        machine.tell("has its folder copied");
        this.machine = machine;
        this.roster = machine.member.written();
        this.reminders = Map.copyOf(machine.member.reminders);
        this.zooKeeper = new SimEnsemble.Server(machine);
        zooKeeper.copy(machine.zooKeeper);
        this.library = Map.copyOf(machine.library);
        this.rows = machine.node.disk.values().stream().map(SimFolder::copy).toList();
    }

    private static SimNode.Rows copy(SimNode.Rows rows) {
        SimNode.Rows copy = new SimNode.Rows(rows.generation, rows.snapshot);
        copy.version = rows.version;
        copy.wanted = rows.wanted;
        copy.sound = rows.sound;
        copy.block = rows.block;
        copy.head = rows.head;
        copy.isAside = rows.isAside;
        return copy;
    }

    /** Switches the machine off, and puts the copy in the place of its folder. */
    void restore(SimWorld world) {
        world.hasRestored = true;
        machine.stop();
        machine.isBehind = true;
        machine.member.restore(roster);
        machine.member.reminders.clear();
        machine.member.reminders.putAll(reminders);
        machine.zooKeeper.copy(zooKeeper);
        machine.library.clear();
        machine.library.putAll(library);
        machine.node.disk.clear();
        rows.forEach(old -> machine.node.disk.put(old.generation, copy(old)));
    }
}
