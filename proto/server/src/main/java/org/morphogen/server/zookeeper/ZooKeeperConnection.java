package org.morphogen.server.zookeeper;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.retry.BoundedExponentialBackoffRetry;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Util;
import org.apache.zookeeper.data.ACL;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Endpoint;

/** Opens all connections to ZooKeeper. */
public final class ZooKeeperConnection {
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int FIRST_RETRY_MILLIS = 100;
    private static final int LONGEST_RETRY_MILLIS = 2_000;
    private static final int RETRIES = 10;
    /** The name that goes with the password. */
    private static final String USER = "morphogen";

    static final String AUTH_SCHEME = "digest";

    private ZooKeeperConnection() {}

    /**
     * Returns a started ZooKeeper client. It connects in the background, and again when the connection is lost; the
     * caller closes it. Fails with SETTINGS_INVALID when keyStore or trustStore cannot be used.
     */
    public static CuratorFramework open(ZooKeeperSettings settings) {
        int sessionTimeoutMillis = (int) settings.sessionTimeout().toMillis();
        CuratorFrameworkFactory.Builder builder = CuratorFrameworkFactory.builder();
        settings.root().ifPresent(root -> builder.namespace(root.substring(1)));
        settings.passwordFile().ifPresent(file -> protect(builder, credentials(file)));
        CuratorFramework client = builder.connectString(
                        settings.servers().stream().map(Endpoint::toString).collect(Collectors.joining(",")))
                .sessionTimeoutMs(sessionTimeoutMillis)
                .connectionTimeoutMs(Math.min(CONNECT_TIMEOUT_MILLIS, sessionTimeoutMillis))
                .retryPolicy(new BoundedExponentialBackoffRetry(FIRST_RETRY_MILLIS, LONGEST_RETRY_MILLIS, RETRIES))
                .dontUseContainerParents()
                .zkClientConfig(clientConfig(settings))
                .build();
        client.start();
        ZooKeeperProbe.whileAway(client, settings);
        return client;
    }

    /** Fails with SETTINGS_INVALID if a file that the settings name cannot be used; connects to nobody. */
    public static void check(ZooKeeperSettings settings) {
        clientConfig(settings);
        settings.passwordFile().ifPresent(ZooKeeperConnection::password);
    }

    /** Lets only those read and change what this client writes who know the password too. */
    private static void protect(CuratorFrameworkFactory.Builder builder, byte[] credentials) {
        builder.authorization(AUTH_SCHEME, credentials).aclProvider(new ACLProvider() {
            @Override
            public List<ACL> getDefaultAcl() {
                return ZooDefs.Ids.CREATOR_ALL_ACL;
            }

            @Override
            public List<ACL> getAclForPath(String path) {
                return ZooDefs.Ids.CREATOR_ALL_ACL;
            }
        });
    }

    static byte[] credentials(Path passwordFile) {
        return (USER + ":" + password(passwordFile)).getBytes(StandardCharsets.UTF_8);
    }

    /** A byte order mark stays part of the password, since the permissions that ZooKeeper has stored were made from it. */
    private static String password(Path file) {
        try {
            String password = Files.readString(file).strip();
            if (!password.isEmpty()) {
                return password;
            }
        } catch (CharacterCodingException e) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "zookeeper.passwordFile: " + file + " is not UTF-8 text; save it as UTF-8.");
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "zookeeper.passwordFile: " + file + " cannot be read: " + e.getMessage() + ".");
        }
        throw FailureReason.SETTINGS_INVALID.because("zookeeper.passwordFile: " + file + " is empty.");
    }

    static ZKClientConfig clientConfig(ZooKeeperSettings settings) {
        ZKClientConfig config = new ZKClientConfig();
        if (settings.keyStore().isPresent() && settings.trustStore().isPresent()) {
            ZooKeeperTlsCheck.requireUsable(
                    settings.keyStore().get(), settings.trustStore().get());
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            try (X509Util names = new ClientX509Util()) {
                setPemFile(
                        config,
                        names.getSslKeystoreLocationProperty(),
                        names.getSslKeystoreTypeProperty(),
                        settings.keyStore().get());
                setPemFile(
                        config,
                        names.getSslTruststoreLocationProperty(),
                        names.getSslTruststoreTypeProperty(),
                        settings.trustStore().get());
            }
        }
        return config;
    }

    private static void setPemFile(ZKClientConfig config, String location, String type, Path file) {
        config.setProperty(location, file.toString());
        config.setProperty(type, "PEM");
    }
}
