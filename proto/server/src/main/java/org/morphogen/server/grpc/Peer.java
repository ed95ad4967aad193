package org.morphogen.server.grpc;

import io.grpc.Context;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * The client of one connection to a server, for dividing the server's resources among connections; see
 * {@link FairShares}.
 */
public final class Peer {
    /**
     * Number of leading bytes of an IPv6 address that identify its network. One client may use every address of its
     * network.
     */
    private static final int IPV6_PREFIX_BYTES = 8;

    private static final Context.Key<Peer> CURRENT =
            Context.keyWithDefault("morphogen-peer", new Peer(InetAddress.getLoopbackAddress(), false));

    private final InetAddress address;
    private final InetAddress whole;
    private final BooleanSupplier certified;

    /** Creates the client of a connection; {@code certified} marks a process of the server's own party. */
    Peer(InetAddress address, boolean certified) {
        this(address, () -> certified);
    }

    /** Creates such a client, whose certificate may cease to count while it is connected. */
    Peer(InetAddress address, BooleanSupplier certified) {
        this.address = address instanceof Inet6Address ? prefix(address) : address;
        this.whole = address;
        this.certified = certified;
    }

    /** Returns the client's whole address, for the record of changes. */
    public String remote() {
        return whole.getHostAddress();
    }

    /** Returns the client that makes the current call, from the gRPC context. */
    public static Peer current() {
        return CURRENT.get();
    }

    static Context with(Context context, Peer peer) {
        return context.withValue(CURRENT, peer);
    }

    /** Returns the client's IPv4 address, or the network prefix of its IPv6 address. */
    InetAddress address() {
        return address;
    }

    /**
     * Returns whether the client sent a certificate of the server's own party. Such a client is not limited as outside
     * callers are.
     */
    boolean isCertified() {
        return certified.getAsBoolean();
    }

    private static InetAddress prefix(InetAddress address) {
        byte[] bytes = address.getAddress();
        Arrays.fill(bytes, IPV6_PREFIX_BYTES, bytes.length, (byte) 0);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
