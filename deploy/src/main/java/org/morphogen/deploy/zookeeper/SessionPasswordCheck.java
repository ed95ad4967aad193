package org.morphogen.deploy.zookeeper;

import java.nio.file.Path;
import java.security.MessageDigest;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.AuthenticationHelper;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.auth.AuthenticationProvider;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.morphogen.server.zookeeper.SessionPassword;

/** Checks a {@link SessionPassword}. ZooKeeper's own scheme {@code digest} takes any password, and leaves the rest to ACLs. */
@SuppressWarnings("overloads") // That check needs the servlet API, which only ZooKeeper's admin server uses.
public final class SessionPasswordCheck implements AuthenticationProvider {
    /** ZooKeeper creates its providers by their class name, once in a JVM. */
    private static volatile byte[] password = new byte[0];

    /** Has all servers that this JVM starts from now on answer only those who send the password. Fails with SETTINGS_INVALID. */
    public static void enforce(Path file) {
        password = SessionPassword.in("--password-file", file).getAuth();
        System.setProperty(
                ProviderRegistry.AUTHPROVIDER_PROPERTY_PREFIX + SessionPassword.SCHEME,
                SessionPasswordCheck.class.getName());
        System.setProperty(AuthenticationHelper.ENFORCE_AUTH_ENABLED, "true");
        System.setProperty(AuthenticationHelper.ENFORCE_AUTH_SCHEMES, SessionPassword.SCHEME);
    }

    @Override
    public String getScheme() {
        return SessionPassword.SCHEME;
    }

    @Override
    public KeeperException.Code handleAuthentication(ServerCnxn connection, byte[] sent) {
        if (!MessageDigest.isEqual(sent, password)) {
            return KeeperException.Code.AUTHFAILED;
        }
        connection.addAuthInfo(new Id(getScheme(), ""));
        return KeeperException.Code.OK;
    }

    /** False keeps this scheme out of the ACLs that a client makes from its own identities. */
    @Override
    public boolean isAuthenticated() {
        return false;
    }

    @Override
    public boolean isValid(String id) {
        return false;
    }

    @Override
    public boolean matches(String id, String aclExpression) {
        return false;
    }
}
