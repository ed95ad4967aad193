package org.morphogen.coordinator.health.probe;

import org.morphogen.protocol.v1.Replica;

/**
 * An address that clients are given.
 *
 * @param id of the node or coordinator
 * @param endpoint host:port; the other party's may be any text
 * @param isWeb whether it is for browsers
 */
public record ClientAddress(int party, Kind kind, String id, String endpoint, boolean isWeb) {
    /** What listens there. */
    public enum Kind {
        NODE,
        COORDINATOR
    }

    /** Returns the address at which programs query a replica. */
    public static ClientAddress of(int party, Replica replica) {
        return new ClientAddress(party, Kind.NODE, replica.getNodeId(), replica.getEndpoint(), false);
    }
}
