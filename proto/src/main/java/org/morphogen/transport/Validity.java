package org.morphogen.transport;

import com.google.common.collect.Comparators;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** The period in which a certificate is valid. */
public record Validity(Instant start, Instant end) {
    private static final Duration MAX_WARNING = Duration.ofDays(30);

    public static Validity of(X509Certificate certificate) {
        return new Validity(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /**
     * Returns how long before the end warnings begin: a seventh of the lifetime, and at most 30 days. ACME clients
     * renew with a third left, or ours with a sixth if the authority asks for that, so a timely renewal causes none.
     */
    public Duration warningPeriod() {
        return Comparators.min(MAX_WARNING, Duration.between(start, end).dividedBy(7));
    }

    /** Returns whether the certificate should have been renewed by now. */
    public boolean isOverdue(Instant now) {
        return !end.isAfter(now.plus(warningPeriod()));
    }
}
