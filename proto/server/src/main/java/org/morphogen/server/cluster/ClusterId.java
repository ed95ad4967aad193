package org.morphogen.server.cluster;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The permanent id of one party's cluster. It is created once at random and stored in ZooKeeper and by every node. A
 * node uses it to detect a ZooKeeper that has lost its data or belongs to another cluster.
 *
 * @param hex 32 lower-case digits
 */
public record ClusterId(String hex) {
    private static final int BYTES = 16;
    private static final Pattern HEX = Pattern.compile("[0-9a-f]{32}");
    private static final SecureRandom RANDOM = new SecureRandom();

    public ClusterId {
        if (!HEX.matcher(hex).matches()) {
            throw new IllegalArgumentException("'" + hex + "' is not a cluster id: 32 lower-case hex digits");
        }
    }

    public static ClusterId random() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return new ClusterId(HexFormat.of().formatHex(bytes));
    }

    @Override
    public String toString() {
        return hex;
    }
}
