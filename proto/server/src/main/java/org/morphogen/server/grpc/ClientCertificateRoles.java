package org.morphogen.server.grpc;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.X509ExtendedTrustManager;
import org.morphogen.protocol.v1.Role;
import org.morphogen.transport.TrustedCas;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whose certificates may command this process: those of the party's own authorities, each as the role that its subject names.
 * Everybody else is a stranger, who may still call what is open to all. Thread-safe.
 */
public final class ClientCertificateRoles {
    private static final Logger LOG = LoggerFactory.getLogger(ClientCertificateRoles.class);
    private static final String ROLE = "OU";

    private final Optional<TrustedCas> authorities;

    /** Reads the authorities; fails with SETTINGS_INVALID if there are none. */
    ClientCertificateRoles(Optional<Path> file) {
        this.authorities =
                file.map(path -> new TrustedCas("tls.members", Optional.of(path), read -> warnOfPublic(path, read)));
    }

    /** Warns of authorities that Java believes: most of them give certificates to everybody. */
    private static void warnOfPublic(Path file, List<X509Certificate> authorities) {
        List<X509Certificate> known = Arrays.asList(TrustedCas.ofJava().getAcceptedIssuers());
        authorities.stream()
                .filter(known::contains)
                .forEach(authority -> LOG.warn(
                        "tls.members: {} has {}, which Java trusts by default. If it issues certificates outside"
                                + " your party, their holders may be able to control this process; use your own CA",
                        file,
                        authority.getSubjectX500Principal()));
    }

    /** Returns what is in force now; another object when the file has changed. */
    Optional<X509ExtendedTrustManager> current() {
        return authorities.map(TrustedCas::current);
    }

    /** Returns who the holder of a certificate is. */
    public static Caller caller(List<X509Certificate> chain, Optional<X509ExtendedTrustManager> authorities) {
        X509Certificate certificate = chain.getFirst();
        String name = certificate.getSubjectX500Principal().getName();
        if (certificate.getNotAfter().toInstant().isBefore(Instant.now())) {
            return stranger(name, "expired at " + certificate.getNotAfter().toInstant());
        }
        if (authorities.isEmpty()) {
            return stranger(name, "cannot be checked here: the setting tls.members is missing");
        }
        try {
            authorities
                    .get()
                    .checkClientTrusted(
                            chain.toArray(X509Certificate[]::new),
                            certificate.getPublicKey().getAlgorithm());
        } catch (CertificateException e) {
            return stranger(
                    name,
                    "is not accepted here: it must be issued by a CA in this process's setting tls.members and be"
                            + " valid for client authentication ("
                            + e.getMessage() + ")");
        }
        Set<Role> roles = roles(name);
        return roles.isEmpty()
                ? stranger(name, "names no role: its subject needs OU=node, coordinator, operator or viewer")
                : new Caller(roles, name, "");
    }

    private static Caller stranger(String name, String problem) {
        return new Caller(Set.of(), name, problem);
    }

    /** Returns the roles that a certificate's subject names. */
    public static Set<Role> roles(String subject) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        try {
            new LdapName(subject)
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase(ROLE))
                            .flatMap(part -> Arrays.stream(Role.values())
                                    .filter(role ->
                                            role.name().toLowerCase(Locale.ROOT).equals(part.getValue())))
                            .forEach(roles::add);
        } catch (InvalidNameException e) {
            return Set.of();
        }
        roles.remove(Role.STRANGER);
        roles.remove(Role.UNRECOGNIZED);
        return roles;
    }
}
