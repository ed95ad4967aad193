package org.morphogen.party.acme;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.exception.AcmeNetworkException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.JSON;

/** Says why there is no certificate, and what the operator can do. */
final class AcmeFailures {
    private static final String OWN_FILES = "supply your own certificate with --certificate and --private-key.";
    private static final String OTHER_AUTHORITY = "Choose another authority with --acme-directory, or " + OWN_FILES;
    private static final String LATER = "Check --acme-directory and try again later, or " + OWN_FILES;
    private static final int MAX_QUOTE_LENGTH = 500;

    private final AcmeSettings settings;

    AcmeFailures(AcmeSettings settings) {
        this.settings = settings;
    }

    MorphogenException of(Exception e) {
        if (e instanceof MorphogenException explained) {
            return explained;
        }
        return cause(e, AcmeServerException.class)
                .map(refusal -> ofRefusal(refusal.getProblem()))
                .or(() -> cause(e, AcmeNetworkException.class).map(this::ofNetwork))
                .orElseGet(() -> temporary(
                        "returned an invalid response: " + quote(e.getMessage()),
                        e instanceof CertificateExpiredException ? "Correct the system clock." : LATER))
                .causedBy(e);
    }

    private MorphogenException ofNetwork(Exception e) {
        Throwable root = Throwables.getRootCause(e);
        if (cause(e, CertificateException.class).isPresent()) {
            return temporary(
                    "is not trusted: " + quote(root.getMessage()),
                    "Check --acme-directory and this machine's clock. For a private authority, name the CA of its"
                            + " TLS certificate with --acme-trusted.");
        }
        String why = switch (root) {
            case UnresolvedAddressException _ -> "its name does not resolve";
            case TimeoutException _ -> "the request timed out";
            default -> quote(Objects.requireNonNullElse(root.getMessage(), "the connection failed"));
        };
        return temporary(
                "cannot be reached: " + why,
                "Check --acme-directory and that this machine may connect to it, or " + OWN_FILES);
    }

    MorphogenException ofAccount(AcmeServerException e, Optional<URI> terms, Path key) {
        String type = type(e.getProblem());
        if (type.equals("accountDoesNotExist") && terms.isPresent()) {
            return permanent(
                    "needs your consent to its terms",
                    "Read " + terms.get() + " and add --accept-terms, or " + OWN_FILES);
        }
        if (type.equals("unauthorized")) {
            return permanent(
                    "rejected the account: " + quote(e.getProblem()), "Delete " + key + " to register a new one.");
        }
        return of(e);
    }

    private MorphogenException ofRefusal(Problem problem) {
        String refuses = "rejected the request: " + quote(problem);
        return switch (type(problem)) {
            case "rateLimited" -> temporary("has applied a rate limit: " + quote(problem), "Wait, or " + OWN_FILES);
            case "rejectedIdentifier", "unsupportedIdentifier" ->
                permanent(refuses, "Set --domain to a public name of yours, or " + OWN_FILES);
            case "invalidContact", "unsupportedContact", "invalidEmail" -> permanent(refuses, "Correct --email.");
            case "externalAccountRequired" ->
                permanent("needs an external account binding, which is not supported", OTHER_AUTHORITY);
            case "userActionRequired" ->
                temporary(
                        refuses,
                        "Follow the instructions at " + problem.getInstance().orElse(settings.directory()) + ".");
            case "caa" -> temporary(refuses, "Allow this authority in the domain's CAA records, or " + OWN_FILES);
            default -> temporary(refuses, LATER);
        };
    }

    MorphogenException ofValidation(Optional<Problem> problem) {
        String type = problem.map(AcmeFailures::type).orElse("");
        if (Set.of("caa", "serverInternal", "rateLimited").contains(type)) {
            return ofRefusal(problem.orElseThrow());
        }
        String detail = problem.map(AcmeFailures::quote).orElse("the validation timed out");
        // Not every authority reports a missing record with the type that is meant for it.
        if (type.equals("dns") || detail.contains("not resolve")) {
            return temporary(
                    "cannot resolve the name: " + detail,
                    "Check --domain, and give that name an A or AAAA record with this machine's public address.");
        }
        return temporary(
                "could not reach this party on port 443: " + detail,
                "Check that every A and AAAA record of --domain points to this machine, that TCP port 443 is open to"
                        + " everyone, and that no proxy terminates TLS in front of it; or " + OWN_FILES);
    }

    MorphogenException noChallenge() {
        return permanent("does not offer the TLS-ALPN-01 challenge", OTHER_AUTHORITY);
    }

    static MorphogenException paused(OrderHistory orders, Path file) {
        Instant end = Instant.ofEpochSecond(Math.ceilDiv(orders.pause().endMillis(), 1000));
        return FailureReason.UNAVAILABLE
                .because(orders.failure())
                .advising("To stay within the authority's rate limits, no certificate will be ordered before " + end
                        + ". Once the cause is fixed, delete " + file + " to skip the wait.");
    }

    private MorphogenException temporary(String what, String remedy) {
        return FailureReason.UNAVAILABLE.because(message(what)).advising(remedy);
    }

    private MorphogenException permanent(String what, String remedy) {
        return FailureReason.SETTINGS_INVALID.because(message(what)).advising(remedy);
    }

    private String message(String what) {
        return "No certificate for " + settings.domain() + ": the authority " + settings.directory() + " " + what + ".";
    }

    private static String type(Problem problem) {
        return problem.asJSON().get("type").map(JSON.Value::asString).orElse("").replaceFirst(".*:", "");
    }

    /** Makes a stranger's text fit for one line of a terminal. */
    private static String quote(@Nullable Object text) {
        String line = Ascii.truncate(String.valueOf(text), MAX_QUOTE_LENGTH, "...");
        return line.replaceAll("\\p{C}+", " ").strip().replaceFirst("\\.$", "");
    }

    private static <T> Optional<T> cause(Exception e, Class<T> type) {
        return Throwables.getCausalChain(e).stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }
}
