package org.morphogen.transport;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.Optional;

/** Reads IP addresses without a DNS query. */
final class IpLiteral {
    private IpLiteral() {}

    /** Returns nothing for a host name. Numbers with leading zeros are decimal, as for Java and Netty; Guava alone refuses them. */
    static Optional<InetAddress> parse(String host) {
        String plain = host.replaceAll("\\b(?=\\d{2,3}\\b)0+(?=\\d)", "");
        return Optional.of(plain).filter(InetAddresses::isInetAddress).map(InetAddresses::forString);
    }
}
