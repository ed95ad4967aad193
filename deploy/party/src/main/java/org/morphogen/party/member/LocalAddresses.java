package org.morphogen.party.member;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import org.morphogen.protocol.v1.Member;

/** Tells which hosts are this machine. */
public final class LocalAddresses {

    private LocalAddresses() {}

    /** A name that cannot be resolved now may well be this machine's. */
    public static boolean mayBeOwn(String host) throws IOException {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (UnknownHostException _) {
            return true;
        }
    }

    /** Whether another machine that calls this host reaches the member {@code self}, which is this machine. */
    static boolean leadsTo(Member self, String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return !address.isLoopbackAddress()
                    && (NetworkInterface.getByInetAddress(address) != null
                            || address.equals(InetAddress.getByName(self.getHost())));
        } catch (IOException _) {
            return false;
        }
    }
}
