package org.morphogen.party.machines;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.party.notify.Notifier;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.party.servers.PartySettings;
import org.morphogen.protocol.v1.PartyStatus;

/** What a supervisor must know of its party's machines, whether that has one or several. Thread-safe. */
public interface Machines {

    /** Returns a party that is this machine alone. */
    static Machines alone(AdminSettings admin) {
        return () -> admin;
    }

    /** Returns how to reach the coordinators, this machine's first. */
    AdminSettings admin();

    default AdminClient client(Duration timeout) {
        AdminSettings admin = admin();
        return new AdminClient(admin.coordinators(), admin.tls(), timeout);
    }

    default String nodeId() {
        return PartySettings.NODE_ID;
    }

    /** Whether these node ids include all that the party has. */
    default boolean areAllNodes(Set<String> ids) {
        return !ids.isEmpty();
    }

    /** Whether this machine's coordinator has given this status. */
    default boolean isOwn(PartyStatus status) {
        return true;
    }

    /** Whether this machine is the one that heals the party. */
    default boolean heals(PartyStatus status) {
        return true;
    }

    /** Whether another machine's coordinator has the served snapshot. */
    default boolean othersHaveSnapshot() {
        return false;
    }

    /** Whether this machine has had the time to learn of a new join token, or of its own removal. */
    default boolean isInStep() {
        return true;
    }

    /** Whether this machine may start the party's first publication now. */
    default boolean mayPublish() {
        return true;
    }

    /** Tells the other machines of this one's health, and returns the party's. Fails if this machine has been removed. */
    default PartyHealth share(PartyHealth own) throws IOException {
        return own;
    }

    /** Returns whether this machine is the one that notifies the operator, and agrees with the others on what has been sent. */
    default boolean notifies(Notifier notifier) {
        return true;
    }
}
