package org.morphogen.coordinator.cluster.membership;

import org.morphogen.server.zookeeper.NodeRegistration;

/**
 * The entry of a running coordinator in ZooKeeper.
 *
 * @param coordinatorId unique in the party; an id that {@link NodeRegistration#requireId} accepts
 * @param endpoint host:port at which other processes reach the coordinator
 * @param version its release
 * @param clientEndpoint host:port at which clients reach it
 * @param webEndpoint the same for browsers; empty if they do not
 */
public record CoordinatorRegistration(
        String coordinatorId, String endpoint, String version, String clientEndpoint, String webEndpoint) {
    public CoordinatorRegistration {
        NodeRegistration.requireId(coordinatorId);
    }
}
