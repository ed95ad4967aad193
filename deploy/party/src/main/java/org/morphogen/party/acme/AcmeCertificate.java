package org.morphogen.party.acme;

import java.nio.file.Path;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.transport.Expiry;
import org.morphogen.transport.ReloadingFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a valid certificate in a file. Port 443 must answer with {@link #challenge} before {@link #start} is called.
 * Thread-safe; only {@code start} waits for the authority.
 */
public final class AcmeCertificate implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeCertificate.class);
    /** One long sleep would miss a clock that is set, or a machine that was suspended. */
    private static final Duration TICK = Duration.ofSeconds(1);

    private final AcmeSettings settings;
    private final InstantSource clock;
    private final Consumer<String> warnings;
    private final AcmeFolder folder;
    private final AcmeClient client;
    private final Object ordering = new Object();
    private volatile @Nullable RenewalSchedule schedule;
    private @Nullable PeriodicTask renewals;
    private boolean closed;

    /** Reads the folder, and sets damaged files aside. Uses no network. */
    public AcmeCertificate(AcmeSettings settings) {
        this(settings, InstantSource.system(), LOG::warn);
    }

    AcmeCertificate(AcmeSettings settings, InstantSource clock, Consumer<String> warnings) {
        this.settings = settings;
        this.clock = clock;
        this.warnings = warnings;
        this.folder = new AcmeFolder(settings);
        this.client = new AcmeClient(settings, folder, clock);
        Instant obtained = Instant.ofEpochMilli(folder.orders().obtainedMillis());
        this.schedule = folder.certificate()
                .map(stored -> new RenewalSchedule(stored, obtained))
                .orElse(null);
        Expiry.renewedAutomatically(folder.certificateFile());
    }

    /** Returns the PEM file with chain and key. It exists once {@link #start} returns, and is replaced atomically. */
    public Path file() {
        return folder.certificateFile();
    }

    /** Returns where {@link #file} is, and leaves the folder to the process that uses it. */
    public static Path fileOf(AcmeSettings settings) {
        return new AcmeFolder(settings).certificateFile();
    }

    /** Returns what a handshake for {@code acme-tls/1} must present, while the authority validates this name. */
    public Optional<PrivateKeyEntry> challenge(String name) {
        return settings.domain().equalsIgnoreCase(name) ? client.challenge() : Optional.empty();
    }

    /**
     * Obtains a certificate unless a valid one is stored, and from then on renews it in the background. Fails with a
     * {@link MorphogenException} whose advice is the remedy: SETTINGS_INVALID if trying again cannot help.
     */
    public void start() {
        try {
            obtainUnlessValid();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE
                    .because("The certificate order was interrupted.")
                    .advising("Run the same command again.")
                    .causedBy(e);
        }
        synchronized (this) {
            if (!closed && renewals == null) {
                renewals = PeriodicTask.start("acme", MonotonicClock.SYSTEM, TICK, this::renewIfDue);
            }
        }
    }

    void obtainUnlessValid() throws InterruptedException {
        synchronized (ordering) {
            RenewalSchedule stored = schedule;
            if (stored == null || !clock.instant().isBefore(stored.end())) {
                obtain(Optional.empty(), OrderHistory.MAX_PAUSE);
            }
        }
    }

    void renewIfDue() throws InterruptedException {
        synchronized (ordering) {
            RenewalSchedule current = Objects.requireNonNull(schedule);
            if (current.wantsWindow(clock.instant())) {
                current.suggest(client.renewalWindow(current.certificate()), clock.instant());
            }
            if (current.isDue(clock.instant())) {
                renew(current);
            }
        }
    }

    private void renew(RenewalSchedule current) throws InterruptedException {
        try {
            obtain(Optional.of(current.certificate()), current.maxPause());
        } catch (MorphogenException e) {
            current.failed(clock.instant());
            warnings.accept("The certificate, valid until " + current.end() + ", could not be renewed. " + e.explain());
        }
    }

    private void obtain(Optional<X509Certificate> replaced, Duration maxPause) throws InterruptedException {
        RenewalSchedule next = new RenewalSchedule(client.obtain(replaced, maxPause), clock.instant());
        schedule = next;
        // Else the port would present an expired certificate for some seconds more.
        ReloadingFiles.checkAll();
        LOG.info("Obtained a certificate for {}, valid until {}", settings.domain(), next.end());
    }

    /** Ends the renewals. */
    @Override
    public synchronized void close() {
        closed = true;
        if (renewals != null) {
            renewals.close();
        }
    }
}
