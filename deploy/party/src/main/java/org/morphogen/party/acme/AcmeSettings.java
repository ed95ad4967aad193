package org.morphogen.party.acme;

import java.net.IDN;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * Which certificate is wanted, and from which authority. The constructor fails with SETTINGS_INVALID, naming the flag.
 *
 * @param domain the certificate's one name; it is kept in lower-case ASCII, without a final dot
 * @param directory the authority's ACME directory
 * @param trusted the CA of the directory's own TLS certificate; if absent, those that Java knows
 * @param email where the authority reaches the operator
 * @param acceptsTerms whether the operator accepts the authority's terms; needed until the account exists
 * @param folder holds keys and certificates, for one process at a time
 */
public record AcmeSettings(
        String domain,
        URI directory,
        Optional<Path> trusted,
        Optional<String> email,
        boolean acceptsTerms,
        Path folder) {
    public static final URI LETS_ENCRYPT = URI.create("https://acme-v02.api.letsencrypt.org/directory");

    private static final int MAX_DOMAIN_LENGTH = 253;
    private static final int MAX_PORT = 65_535;

    public AcmeSettings {
        domain = normalized(domain);
        if (!"https".equals(directory.getScheme()) || directory.getHost() == null || directory.getPort() > MAX_PORT) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--acme-directory: '" + directory + "' is not an https URL.")
                    .advising("Give the URL of the authority's ACME directory, such as " + LETS_ENCRYPT + ".");
        }
        if (email.isPresent() && !email.get().matches("[\\w.+'=-]+@[\\w-]+\\.[\\w.-]+")) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--email: '" + email.get() + "' is not a single e-mail address.")
                    .advising("Write it in ASCII as NAME@DOMAIN, or leave the flag out.");
        }
    }

    private static String normalized(String domain) {
        String ascii;
        try {
            ascii = IDN.toASCII(domain.replaceFirst("\\.$", ""), IDN.USE_STD3_ASCII_RULES)
                    .toLowerCase(Locale.ROOT);
        } catch (IllegalArgumentException e) {
            throw notADomain(domain).causedBy(e);
        }
        if (ascii.length() > MAX_DOMAIN_LENGTH || !ascii.matches(".+\\.[a-z][a-z0-9-]*")) {
            throw notADomain(domain);
        }
        return ascii;
    }

    private static MorphogenException notADomain(String domain) {
        return FailureReason.SETTINGS_INVALID
                .because("--domain: '" + domain + "' is not a fully qualified domain name.")
                .advising("Give a name such as pir.example.org, without scheme, port or wildcard.");
    }
}
