package org.morphogen.coordinator.membership;

import org.morphogen.server.zookeeper.NodeRegistration;

/**
 * The entry of a running coordinator in ZooKeeper.
 *
 * @param coordinatorId unique in the party; an id that {@link NodeRegistration#requireId} accepts
 * @param endpoint host:port at which other processes reach the coordinator
 */
public record CoordinatorRegistration(String coordinatorId, String endpoint) {
    public CoordinatorRegistration {
        NodeRegistration.requireId(coordinatorId);
    }
}
