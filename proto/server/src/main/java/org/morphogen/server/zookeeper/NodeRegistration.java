package org.morphogen.server.zookeeper;

import java.util.regex.Pattern;

/**
 * A node's ephemeral entry in ZooKeeper; it disappears with the node's session.
 *
 * @param nodeId letters, digits, dots, dashes and underscores, at most 64
 * @param endpoint host:port at which other processes reach the node
 * @param memoryLimitBytes off-heap memory that the node may fill with chunks
 */
public record NodeRegistration(String nodeId, String endpoint, long memoryLimitBytes) {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    public NodeRegistration {
        requireId(nodeId);
        if (memoryLimitBytes < 0) {
            throw new IllegalArgumentException("memoryLimitBytes: must not be negative");
        }
    }

    /**
     * Returns {@code id} if a node or a coordinator may have it as its id; fails with IllegalArgumentException
     * otherwise.
     */
    public static String requireId(String id) {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException(
                    "'" + id + "' is not an id: 1 to 64 letters, digits, dots, dashes and underscores");
        }
        return id;
    }
}
