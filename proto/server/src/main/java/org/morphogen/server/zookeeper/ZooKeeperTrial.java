package org.morphogen.server.zookeeper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.morphogen.server.tls.RecordingTrust;
import org.morphogen.transport.Endpoint;

/**
 * What one ZooKeeper server does with a process's settings.
 *
 * @param finding a clause about the server, without a full stop
 */
public record ZooKeeperTrial(Endpoint server, Outcome outcome, String finding) {
    private static final int TIMEOUT_MILLIS = 10_000;

    /** Whether the process could use the server. */
    public enum Outcome {
        USABLE,
        /** It cannot now, but might once other processes have started. */
        NOT_READY,
        /** The server answers, and the settings do not fit it. */
        REFUSED
    }

    /** Opens a session and reads; writes no record. Fails with SETTINGS_INVALID if a named file cannot be used. */
    public static ZooKeeperTrial of(ZooKeeperSettings settings, int party, Endpoint server) {
        ZooKeeperProbe probe = new ZooKeeperProbe(settings);
        Function<String, ZooKeeperTrial> refused = why -> new ZooKeeperTrial(server, Outcome.REFUSED, why);
        return ZooKeeperProbe.absence(server)
                .map(why -> new ZooKeeperTrial(server, Outcome.NOT_READY, why))
                .or(() -> probe.tlsProblem(server, false).map(refused))
                .or(() -> session(settings, party, server))
                .or(() -> probe.tlsProblem(server, true).map(refused))
                .orElseGet(() -> new ZooKeeperTrial(
                        server,
                        Outcome.NOT_READY,
                        "cannot open a session: it lacks a quorum or is not ZooKeeper"
                                + missingAddress(settings, server)));
    }

    /** ZooKeeper's servers check a caller's certificate against its IP address, and log no more than a broken pipe. */
    private static String missingAddress(ZooKeeperSettings settings, Endpoint server) {
        List<X509Certificate> chain = settings.keyStore().isPresent() ? RecordingTrust.chainAt(server) : List.of();
        try {
            if (chain.isEmpty()) {
                return "";
            }
            String address = InetAddress.getByName(server.host()).getHostAddress();
            boolean isNamed = Stream.ofNullable(chain.getFirst().getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .anyMatch(name -> address.equals(name.get(1)));
            return isNamed
                    ? ""
                    : (". Its certificate lacks the address %1$s, so the other servers refuse it unless they have"
                                    + " fips-mode=false and that address resolves to its name. Issue it for %2$s,%1$s")
                            .formatted(address, server.host());
        } catch (UnknownHostException | CertificateParsingException _) {
            return "";
        }
    }

    /** Does without Curator, which would retry, and create the path of {@code root}. */
    @SuppressWarnings("try") // Closing may be interrupted, which is handled.
    private static Optional<ZooKeeperTrial> session(ZooKeeperSettings settings, int party, Endpoint server) {
        try (ZooKeeper client =
                new ZooKeeper(server.toString(), TIMEOUT_MILLIS, _ -> {}, ZooKeeperConnection.clientConfig(settings))) {
            ZooKeeperConnection.passwords(settings)
                    .forEach(password -> client.addAuthInfo(password.getScheme(), password.getAuth()));
            return Optional.of(records(client, settings.root().orElse(""), party, server));
        } catch (KeeperException.NoAuthException e) {
            return Optional.of(new ZooKeeperTrial(
                    server,
                    Outcome.REFUSED,
                    "its records are protected by a different password; give all processes the same"
                            + " zookeeper.passwordFile"));
        } catch (KeeperException.AuthFailedException | KeeperException.SessionClosedRequireAuthException e) {
            return Optional.of(
                    new ZooKeeperTrial(
                            server,
                            Outcome.REFUSED,
                            "it refuses the session; zookeeper.sessionPasswordFile must be its --password-file, and unset if it has none"));
        } catch (KeeperException | IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static ZooKeeperTrial records(ZooKeeper client, String root, int party, Endpoint server)
            throws KeeperException, InterruptedException {
        if (hadLeader(client, root, party)) {
            return new ZooKeeperTrial(server, Outcome.USABLE, "it has the records of party " + party);
        }
        return hadLeader(client, root, 1 - party)
                ? new ZooKeeperTrial(
                        server,
                        Outcome.NOT_READY,
                        "it has only the records of party " + (1 - party) + "; check 'party' and 'zookeeper'")
                : new ZooKeeperTrial(server, Outcome.USABLE, "it has no records yet");
    }

    private static boolean hadLeader(ZooKeeper client, String root, int party)
            throws KeeperException, InterruptedException {
        try {
            client.getData(root + new ClusterPaths(party).term(), false, null);
            return true;
        } catch (KeeperException.NoNodeException e) {
            return false;
        }
    }
}
