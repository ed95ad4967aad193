package org.morphogen.party.acme;

import com.google.common.collect.Comparators;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.morphogen.transport.Backoff;

/** When one certificate is renewed. Times are shares of its lifetime, which the authority chooses. Not thread-safe. */
final class RenewalSchedule {
    private static final Duration SHORT_LIFETIME = Duration.ofDays(10);
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_FIRST_PAUSE = Duration.ofMinutes(1);
    private static final Duration MIN_WINDOW_PAUSE = Duration.ofMinutes(1);
    private static final Duration WINDOW_PAUSE = Duration.ofHours(6);
    private static final Duration MAX_WINDOW_PAUSE = Duration.ofDays(1);
    private static final int WINDOW_STEPS = 1000;

    private final X509Certificate certificate;
    private final Duration lifetime;
    private Instant due;
    private Pause orderPause;
    private Pause windowPause = Pause.NONE;
    private int failures;

    /**
     * When the authority suggests renewing (ARI, RFC 9773).
     *
     * @param retryAfter when to ask for the window again
     */
    record Window(Instant start, Instant end, Optional<Duration> retryAfter) {}

    RenewalSchedule(X509Certificate certificate, Instant obtained) {
        Instant end = certificate.getNotAfter().toInstant();
        this.certificate = certificate;
        this.lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
        this.due = end.minus(lifetime.dividedBy(lifetime.compareTo(SHORT_LIFETIME) < 0 ? 2 : 3));
        // A wrong clock or window can make every new certificate due at once.
        this.orderPause = Pause.of(obtained, lifetime.dividedBy(50));
    }

    X509Certificate certificate() {
        return certificate;
    }

    Instant end() {
        return certificate.getNotAfter().toInstant();
    }

    boolean isDue(Instant now) {
        return !now.isBefore(due) && !orderPause.covers(now);
    }

    /** Returns the longest pause between two attempts, which leaves time for several. */
    Duration maxPause() {
        return clamp(lifetime.dividedBy(30), MIN_PAUSE, OrderHistory.MAX_PAUSE);
    }

    void failed(Instant now) {
        Backoff backoff = new Backoff(Comparators.min(MAX_FIRST_PAUSE, maxPause()), maxPause());
        orderPause = Pause.of(now, backoff.jitteredAfter(++failures));
    }

    boolean wantsWindow(Instant now) {
        return now.isBefore(end()) && !windowPause.covers(now);
    }

    /** Follows the authority's window if it has stated one, but keeps a sixth of the lifetime for failures. */
    void suggest(Optional<Window> window, Instant now) {
        Duration pause = window.flatMap(Window::retryAfter).orElse(WINDOW_PAUSE);
        windowPause = Pause.of(now, clamp(pause, MIN_WINDOW_PAUSE, MAX_WINDOW_PAUSE));
        if (window.isPresent() && window.get().start().isBefore(window.get().end())) {
            due = Comparators.min(timeIn(window.get()), end().minus(lifetime.dividedBy(6)));
        }
    }

    /** Chooses by the serial number, which is random, and the same after a restart. */
    private Instant timeIn(Window window) {
        Duration step = Duration.between(window.start(), window.end()).dividedBy(WINDOW_STEPS);
        int steps = Math.floorMod(certificate.getSerialNumber().intValue(), WINDOW_STEPS);
        return window.start().plus(step.multipliedBy(steps));
    }

    private static Duration clamp(Duration time, Duration min, Duration max) {
        return Comparators.min(Comparators.max(time, min), max);
    }
}
