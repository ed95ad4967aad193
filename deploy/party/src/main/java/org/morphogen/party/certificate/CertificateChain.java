package org.morphogen.party.certificate;

import com.google.common.base.Throwables;
import com.google.common.net.InetAddresses;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.morphogen.failure.FailureText;
import org.morphogen.transport.TrustedCas;
import org.morphogen.transport.Validity;

/**
 * A server's chain, judged as a caller would in a handshake.
 *
 * @param certificates at least one, the server's own first
 */
public record CertificateChain(List<X509Certificate> certificates) {
    public Validity validity() {
        return Validity.of(certificates.getFirst());
    }

    /** Returns in a clause why a caller of this host refuses the certificate's names; empty if one fits. */
    public Optional<String> nameProblem(String host) {
        List<String> addresses = alternativeNames(GeneralName.iPAddress);
        List<String> names = alternativeNames(GeneralName.dNSName);
        List<String> domains = names.isEmpty() ? commonNames() : names;
        boolean fits = InetAddresses.isInetAddress(host)
                ? addresses.stream()
                        .filter(InetAddresses::isInetAddress)
                        .map(InetAddresses::forString)
                        .anyMatch(InetAddresses.forString(host)::equals)
                : domains.stream().anyMatch(name -> covers(name, host));
        String all = Stream.concat(names.stream(), addresses.stream()).collect(Collectors.joining(", "));
        return Optional.of("does not cover %s (its names: %s); correct the address, or get a certificate for it"
                        .formatted(host, all.isEmpty() ? "none" : FailureText.printable(all)))
                .filter(_ -> !fits);
    }

    /** A wildcard stands for exactly one label. */
    public static boolean covers(String name, String host) {
        String relative = host.replaceFirst("\\.$", "");
        return name.equalsIgnoreCase(relative) || name.equalsIgnoreCase(relative.replaceFirst("^[^.]+\\.", "*."));
    }

    /** Returns in a clause why a caller with these CAs, or else the public ones, refuses the chain. */
    public Optional<String> trustProblem(Optional<Path> trusted) {
        try {
            // TLS 1.3 passes this type, which asks only that the key may sign.
            new TrustedCas("trusted", trusted)
                    .checkServerTrusted(certificates.toArray(X509Certificate[]::new), "UNKNOWN");
            return Optional.empty();
        } catch (CertificateException e) {
            Throwable cause = Throwables.getRootCause(e);
            String authorities = trusted.map(file -> "CA in " + file).orElse("public CA");
            return Optional.of(
                    cause instanceof CertPathBuilderException
                            ? "does not chain to any " + authorities + "; append its intermediate certificates,"
                                    + " or have callers trust its CA"
                            : "is not valid (" + FailureText.printable(String.valueOf(cause.getMessage()))
                                    + "); replace it");
        }
    }

    private List<String> alternativeNames(int type) {
        try {
            return Stream.ofNullable(certificates.getFirst().getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.getFirst().equals(type))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /** Java falls back on these if a certificate has no DNS name. */
    private List<String> commonNames() {
        byte[] subject = certificates.getFirst().getSubjectX500Principal().getEncoded();
        return Arrays.stream(X500Name.getInstance(subject).getRDNs(BCStyle.CN))
                .map(name -> name.getFirst().getValue().toString())
                .toList();
    }
}
