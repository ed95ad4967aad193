package org.morphogen.deploy.launch;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/**
 * Fails {@link InetAddress#getLocalHost} at once, and leaves all other lookups to the system. ZooKeeper and Curator call it when
 * their classes load, for a log line and for the content of empty znodes, and do without. Where the machine's own name does
 * not resolve, as on some Macs, each call would take half a minute.
 */
public final class OwnNameResolver extends InetAddressResolverProvider {
    @Override
    public String name() {
        return "morphogen";
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        InetAddressResolver system = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
                if (isForLocalHost()) {
                    throw new UnknownHostException("Morphogen does not look up the machine's own name");
                }
                return system.lookupByName(host, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return system.lookupByAddress(address);
            }
        };
    }

    /** The name alone does not tell, since a setting may have it too. */
    private static boolean isForLocalHost() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(InetAddress.class.getName())
                        && frame.getMethodName().equals("getLocalHost")));
    }
}
