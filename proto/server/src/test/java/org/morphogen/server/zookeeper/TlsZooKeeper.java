package org.morphogen.server.zookeeper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;
import org.morphogen.transport.Endpoint;

/** A ZooKeeper server that accepts only TLS. It sets system properties, so only one may run at a time. */
final class TlsZooKeeper implements AutoCloseable {
    private final Map<String, String> before = new HashMap<>();
    private final ServerCnxnFactory server;

    TlsZooKeeper(Path data, Path keyStore, Path trustStore) throws IOException, InterruptedException {
        // ZooKeeper's server reads its key and trust stores only from these properties. The client under test must not
        // use them.
        property("zookeeper.serverCnxnFactory", NettyServerCnxnFactory.class.getName());
        property("zookeeper.ssl.keyStore.location", keyStore.toString());
        property("zookeeper.ssl.keyStore.type", "PEM");
        property("zookeeper.ssl.trustStore.location", trustStore.toString());
        property("zookeeper.ssl.trustStore.type", "PEM");
        property("zookeeper.authProvider.x509", X509AuthenticationProvider.class.getName());
        // ZooKeeper loads its auth providers once in a JVM, perhaps for an earlier test's server.
        ProviderRegistry.reset();
        Files.createDirectory(data);
        server = ServerCnxnFactory.createFactory();
        server.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 20, -1, true);
        server.startup(new ZooKeeperServer(data.toFile(), data.toFile(), 2000));
    }

    private void property(String name, String value) {
        before.put(name, System.getProperty(name, ""));
        System.setProperty(name, value);
    }

    Endpoint endpoint() {
        return new Endpoint("localhost", server.getLocalPort());
    }

    @Override
    public void close() {
        server.shutdown();
        before.forEach((name, value) -> {
            if (value.isEmpty()) {
                System.clearProperty(name);
            } else {
                System.setProperty(name, value);
            }
        });
        ProviderRegistry.reset();
    }
}
