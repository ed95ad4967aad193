package org.morphogen.server.zookeeper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;

/**
 * Connection settings of the party's ZooKeeper ensemble.
 *
 * @param servers one server or more, each with a port. With TLS, give the DNS names in the servers' certificates:
 *     ZooKeeper's client resolves an address to its name and checks the certificate for that name
 * @param sessionTimeout silence after which ZooKeeper considers a process dead; 2 s to 2 min
 * @param keyStore certificate and key of this process in one PEM file
 * @param root path below which the party's records are
 * @param passwordFile file with the password that protects them
 * @param sessionPasswordFile file with the {@link SessionPassword}
 * @param trustStore PEM file of the certificates that sign the servers' certificates; set together with keyStore,
 *     required for servers beyond loopback
 */
public record ZooKeeperSettings(
        @Setting("ZooKeeper servers of this party.") List<Endpoint> servers,

        @Setting(value = "Time without contact after which a process is considered dead.", byDefault = "10s")
        Duration sessionTimeout,

        @Setting("Certificate and key of this process in one PEM file; turns TLS on.")
        Optional<Path> keyStore,

        @Setting("CA certificates for verifying the servers, PEM.")
        Optional<Path> trustStore,

        @Setting("Path under which the party keeps its records in a shared ensemble, such as /ethereum. If unset,"
                + " they are at the top level.")
        Optional<String> root,

        @Setting("File with a password, the same for all processes of the party. The records can then be"
                + " neither read nor changed without it. If unset, TLS lets only coordinators and nodes change them.")
        Optional<Path> passwordFile,

        @Setting("File with the password that 'morphogen zookeeper --password-file' demands of every session.")
        Optional<Path> sessionPasswordFile) {

    private static final Duration SHORTEST = Duration.ofSeconds(2);
    private static final Duration LONGEST = Duration.ofMinutes(2);

    /** Creates settings for an ensemble that only this party uses. */
    public ZooKeeperSettings(
            List<Endpoint> servers, Duration sessionTimeout, Optional<Path> keyStore, Optional<Path> trustStore) {
        this(servers, sessionTimeout, keyStore, trustStore, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public ZooKeeperSettings {
        servers = List.copyOf(servers);
        if (servers.isEmpty()) {
            throw new IllegalArgumentException("servers: name at least one");
        }
        if (servers.stream().anyMatch(server -> server.port() == 0)) {
            throw new IllegalArgumentException("servers: cannot connect to port 0");
        }
        if (root.isPresent() && !root.get().matches("(/[A-Za-z0-9._-]+)+")) {
            throw new IllegalArgumentException("root: must be a path such as /ethereum");
        }
        if (sessionTimeout.compareTo(SHORTEST) < 0 || sessionTimeout.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("sessionTimeout: must be 2s to 2min");
        }
        if (keyStore.isPresent() != trustStore.isPresent()) {
            throw new IllegalArgumentException("keyStore and trustStore go together; set both or neither");
        }
        if (keyStore.isEmpty() && !servers.stream().allMatch(Endpoint::isLoopback)) {
            throw new IllegalArgumentException(
                    "servers: plain text may not leave the machine; set keyStore and trustStore, or use 127.0.0.1");
        }
    }
}
