package org.morphogen.transport;

import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Says why a server and this process, which called it, found no TLS connection: on which side the problem is, in which file, and
 * what it is.
 */
public final class HandshakeProblem {
    private final String authorities;
    private final String own;

    /**
     * Creates the explanations for all calls with the same files.
     *
     * @param trustedSetting the setting that names the authorities of servers, such as {@code tls.trusted}
     * @param ownSetting the setting that names this process's certificate
     */
    public HandshakeProblem(
            String trustedSetting, Optional<Path> trusted, String ownSetting, Optional<Path> certificate) {
        this.authorities = trusted.map(file -> "among those in " + file + " (" + trustedSetting + ")")
                .orElse("known to Java, and " + trustedSetting + " is not set");
        this.own = certificate
                .map(file -> "it does not accept the certificate of this process, " + file + " (" + ownSetting + ")")
                .orElse("it asks for a certificate, and this process has none (" + ownSetting + ")");
    }

    /** Returns the problem that an exception, or one of its causes, stands for; empty if it is none with a certificate. */
    public Optional<String> in(@Nullable Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            Optional<String> problem = of(cause);
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    private Optional<String> of(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return switch (cause) {
            case CertificateExpiredException ignored ->
                Optional.of("its certificate has expired (" + message + "); renew it on that server");
            case CertificateNotYetValidException ignored ->
                Optional.of("its certificate is not valid yet (" + message + "); check the clocks on both machines");
            case CertPathBuilderException ignored -> Optional.of("the CA of its certificate is not " + authorities);
            case CertPathValidatorException ignored
            when message.contains("signature") ->
                Optional.of(
                        "its certificate was signed by a CA that has a trusted CA's name but is not " + authorities);
            case CertificateException ignored
            when message.startsWith("No ") || message.startsWith("Failed to verify") ->
                Optional.of("its certificate is for another name or address (" + message
                        + "); connect using a name in the certificate, or reissue the certificate for this name");
            case SSLException ignored -> refusal(message);
            default -> Optional.empty();
        };
    }

    /** Explains an alert, by which the other side refuses this process's certificate. */
    private Optional<String> refusal(String message) {
        String alert = message.toUpperCase(Locale.ROOT);
        if (!alert.contains("ALERT")) {
            return Optional.empty();
        }
        if (alert.contains("CERTIFICATE_EXPIRED")) {
            return Optional.of(own + ": it has expired");
        }
        boolean certificate =
                alert.contains("UNKNOWN_CA") || alert.contains("CERTIFICATE") || alert.contains("ACCESS_DENIED");
        return certificate ? Optional.of(own) : Optional.empty();
    }
}
