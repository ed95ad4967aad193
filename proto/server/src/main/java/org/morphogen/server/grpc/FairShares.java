package org.morphogen.server.grpc;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * A limited resource that all connections to a server share, such as the number of queries in progress. A connection
 * may hold as much as is still free, and all connections from one address together four times as much. So one
 * connection holds at most half, and one address at most four fifths. A connection that holds little can still take
 * some while others hold all that they may. (Network switches share buffers by the same dynamic thresholds.) For
 * processes of this party only the total limit applies. Thread-safe.
 */
public final class FairShares {
    private static final int ADDRESS_SHARE = 4;

    private final long limit;
    private final Map<Peer, Long> byConnection = new HashMap<>();
    private final Map<InetAddress, Long> byAddress = new HashMap<>();
    private long taken;

    /** Creates a shared resource of which all connections together may hold at most {@code limit}. */
    public FairShares(long limit) {
        this.limit = limit;
    }

    /**
     * Takes an amount of the shared resource for a client's connection; returns false, and takes nothing, if that is
     * more than the connection's share.
     */
    public synchronized boolean take(Peer peer, long amount) {
        long free = limit - taken;
        if (amount > free || !isFair(peer, amount, free)) {
            return false;
        }
        add(peer, amount);
        return true;
    }

    /** Gives back an amount of the shared resource that a client's connection holds. */
    public synchronized void giveBack(Peer peer, long amount) {
        add(peer, -amount);
    }

    /** Returns how much of the shared resource all connections hold together. */
    public synchronized long taken() {
        return taken;
    }

    /**
     * Returns whether a connection may take this amount of the shared resource. An address that holds nothing may take
     * all that is free, since a single request can need more than a share.
     */
    private boolean isFair(Peer peer, long amount, long free) {
        long ofAddress = byAddress.getOrDefault(peer.address(), 0L);
        return peer.isCertified()
                || ofAddress == 0
                || (byConnection.getOrDefault(peer, 0L) + amount <= free && ofAddress + amount <= ADDRESS_SHARE * free);
    }

    private void add(Peer peer, long amount) {
        taken += amount;
        add(byConnection, peer, amount);
        add(byAddress, peer.address(), amount);
    }

    private static <K> void add(Map<K, Long> held, K holder, long amount) {
        held.compute(holder, (ignored, before) -> {
            long after = (before == null ? 0 : before) + amount;
            return after == 0 ? null : after;
        });
    }
}
