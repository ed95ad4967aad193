package org.morphogen.coordinator.cluster.membership;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import org.morphogen.server.zookeeper.NodeRegistration;

/**
 * The entry of a running coordinator in ZooKeeper.
 *
 * @param coordinatorId unique in the party; an id that {@link NodeRegistration#requireId} accepts
 * @param endpoint host:port at which other processes reach the coordinator
 * @param version its release; empty for earlier ones
 * @param clientEndpoint host:port at which clients reach it; empty for earlier releases
 * @param webEndpoint the same for browsers; also empty if they do not
 */
public record CoordinatorRegistration(
        String coordinatorId,
        String endpoint,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String version,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String clientEndpoint,
        @JsonSetter(nulls = Nulls.AS_EMPTY) String webEndpoint) {
    public CoordinatorRegistration {
        NodeRegistration.requireId(coordinatorId);
    }
}
