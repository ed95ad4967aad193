package org.morphogen.server.grpc;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** The proxies that may say whom they connect for. Immutable. */
public final class TrustedProxies {
    static final TrustedProxies NONE = new TrustedProxies(List.of());

    private final List<Network> networks;

    private record Network(Class<?> family, IpSubnetFilterRule rule) {}

    /** Fails with an IllegalArgumentException unless each text is an address, or a network such as 10.0.0.0/8. */
    public TrustedProxies(List<String> networks) {
        this.networks = networks.stream().map(TrustedProxies::network).toList();
    }

    private static Network network(String text) {
        int slash = text.indexOf('/');
        try {
            InetAddress address = InetAddress.ofLiteral(slash < 0 ? text : text.substring(0, slash));
            int bits =
                    slash < 0 ? Byte.SIZE * address.getAddress().length : Integer.parseInt(text.substring(slash + 1));
            return new Network(address.getClass(), new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "proxies: '" + text + "' is neither an IP address nor a network such as 10.0.0.0/8", e);
        }
    }

    boolean contain(InetAddress address) {
        return networks.stream()
                .anyMatch(network -> network.family().isInstance(address)
                        && network.rule().matches(new InetSocketAddress(address, 0)));
    }
}
