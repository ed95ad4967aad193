package org.morphogen.server.zookeeper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Stat;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.grpc.ClientCertificateRoles;
import org.morphogen.transport.PemFiles;
import org.morphogen.transport.TrustedCas;

/**
 * The certificates that running servers show each other in ephemeral znodes. Anybody may add one: it gives rights to its subject,
 * which only the holder of its key can use. For one thread.
 */
final class IdentityClaims {
    /** ZooKeeper names a client over TLS by this scheme and its certificate's subject. */
    static final String SCHEME = "x509";

    private final CuratorFramework client;
    private final String parent;
    private final Path keyStore;
    private final TrustedCas authorities;

    /** By znode, since none changes. */
    private final Map<String, Optional<Claim>> known = new HashMap<>();

    record Claim(long session, String subject) {}

    IdentityClaims(CuratorFramework client, ClusterPaths paths, ZooKeeperSettings settings) {
        this.client = client;
        this.parent = paths.identityClaims();
        this.keyStore = settings.keyStore().orElseThrow();
        this.authorities = new TrustedCas("zookeeper.trustStore", settings.trustStore());
    }

    String parent() {
        return parent;
    }

    /** Whether a certificate's subject names the role of a server. */
    static boolean isServer(String subject) {
        return !Collections.disjoint(ClientCertificateRoles.roles(subject), List.of(Role.COORDINATOR, Role.NODE));
    }

    /** Returns the subject that ZooKeeper knows this session by; empty if it asks for no certificate. */
    Optional<String> ownSubject() throws Exception {
        return Optional.ofNullable(session().whoAmI()).orElseThrow().stream()
                .filter(identity -> identity.getAuthScheme().equals(SCHEME))
                .map(ClientInfo::getUser)
                .findFirst();
    }

    /** Shows this server's certificate for as long as its session lasts. Returns whether the last {@link #read} has seen it already. */
    boolean show() throws Exception {
        List<X509Certificate> chain = PemFiles.certificates("zookeeper.keyStore", keyStore);
        String name =
                "%x-%x".formatted(session().getSessionId(), chain.getFirst().getSerialNumber());
        if (!known.containsKey(name)) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (X509Certificate certificate : chain) {
                bytes.writeBytes(certificate.getEncoded());
            }
            client.create()
                    .creatingParentsIfNeeded()
                    .withMode(CreateMode.EPHEMERAL)
                    .withACL(ZooDefs.Ids.READ_ACL_UNSAFE, false)
                    .forPath(parent + "/" + name, bytes.toByteArray());
        }
        return known.containsKey(name);
    }

    /** Returns the claims with a certificate of a coordinator or node, from a CA in {@code zookeeper.trustStore}. */
    List<Claim> read() throws Exception {
        List<String> names = client.checkExists().forPath(parent) == null
                ? List.of()
                : client.getChildren().forPath(parent);
        known.keySet().retainAll(names);
        for (String name : names) {
            if (!known.containsKey(name)) {
                known.put(name, verified(parent + "/" + name));
            }
        }
        return known.values().stream().flatMap(Optional::stream).toList();
    }

    private Optional<Claim> verified(String path) throws Exception {
        try {
            Stat stat = new Stat();
            byte[] bytes = Optional.ofNullable(
                            client.getData().storingStatIn(stat).forPath(path))
                    .orElse(new byte[0]);
            List<X509Certificate> chain =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(bytes))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            return Optional.of(chain)
                    .filter(shown -> !shown.isEmpty())
                    .map(shown -> ClientCertificateRoles.caller(shown, Optional.of(authorities.current())))
                    .filter(holder -> holder.isOneOf(Role.COORDINATOR, Role.NODE))
                    .map(holder -> new Claim(stat.getEphemeralOwner(), holder.name()));
        } catch (CertificateException | KeeperException.NoNodeException | KeeperException.NoAuthException _) {
            return Optional.empty();
        }
    }

    /** Curator's recipes do not repeat a write that was refused, but they start again with each new session. */
    void renewSession() throws Exception {
        session().getTestable().injectSessionExpiration();
    }

    private ZooKeeper session() throws Exception {
        return client.getZookeeperClient().getZooKeeper();
    }
}
