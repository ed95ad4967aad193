package org.morphogen.party.acme;

import com.google.common.collect.Comparators;
import java.net.MalformedURLException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.transport.Backoff;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Certificate;
import org.shredzone.acme4j.Identifier;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.PollableResource;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.TlsAlpn01Challenge;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.util.KeyPairUtils;

/** Takes one order to a stored certificate. Only {@link #challenge} is thread-safe. */
final class OrderAttempt {
    private static final Backoff POLLS = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final Duration MAX_WAIT = Duration.ofMinutes(3);
    /** acme4j signs a challenge's certificate with RSA only. */
    private static final int CHALLENGE_KEY_BITS = 2048;

    private final String domain;
    private final AcmeFailures failures;
    private final AcmeFolder folder;
    private final InstantSource clock;
    private final AcmeTransport transport;
    private final Login login;
    private volatile @Nullable PrivateKeyEntry answer;

    OrderAttempt(AcmeSettings settings, AcmeFolder folder, InstantSource clock, AcmeTransport transport, Login login) {
        this.domain = settings.domain();
        this.failures = new AcmeFailures(settings);
        this.folder = folder;
        this.clock = clock;
        this.transport = transport;
        this.login = login;
    }

    Optional<PrivateKeyEntry> challenge() {
        return Optional.ofNullable(answer);
    }

    X509Certificate run(Optional<X509Certificate> replaced, Duration maxPause)
            throws AcmeException, GeneralSecurityException, InterruptedException {
        Optional<X509Certificate> resumed = resume();
        if (resumed.isPresent()) {
            return resumed.get();
        }
        folder.storeOrders(folder.orders().ordering(clock.instant(), maxPause));
        Order order = place(replaced);
        for (Authorization authorization : order.getAuthorizations()) {
            validate(authorization);
        }
        require(order, Status.PENDING, Status.READY);
        KeyPair keys = folder.newNextKey();
        folder.storeOrders(folder.orders().finalizing(order.getLocation()));
        order.execute(keys);
        require(order, Status.PROCESSING, Status.VALID);
        return download(order, keys);
    }

    /** Fetches what an earlier attempt had issued, since an authority issues only a few certificates a week. */
    private Optional<X509Certificate> resume() throws AcmeException, InterruptedException {
        String url = folder.orders().finalized();
        Optional<KeyPair> keys = folder.nextKey();
        if (url.isEmpty() || keys.isEmpty()) {
            return Optional.empty();
        }
        try {
            Order order = login.bindOrder(URI.create(url).toURL());
            return pollWhile(order, Status.PROCESSING) == Status.VALID
                    ? Optional.of(download(order, keys.get()))
                    : Optional.empty();
        } catch (MalformedURLException | IllegalArgumentException | GeneralSecurityException e) {
            return Optional.empty();
        } catch (AcmeException e) {
            if (transport.wasRefused()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Order place(Optional<X509Certificate> replaced) throws AcmeException {
        if (replaced.isPresent()
                && login.getSession().resourceUrlOptional(Resource.RENEWAL_INFO).isPresent()) {
            try {
                return login.newOrder().domain(domain).replaces(replaced.get()).create();
            } catch (AcmeServerException e) {
                // The certificate may be another account's, or an interrupted order may count as its replacement.
                if (!transport.wasRefused()) {
                    throw e;
                }
            }
        }
        return login.newOrder().domain(domain).create();
    }

    private void validate(Authorization authorization) throws AcmeException, InterruptedException {
        if (authorization.getStatus() == Status.VALID) {
            return;
        }
        TlsAlpn01Challenge challenge =
                authorization.findChallenge(TlsAlpn01Challenge.class).orElseThrow(failures::noChallenge);
        KeyPair keys = KeyPairUtils.createKeyPair(CHALLENGE_KEY_BITS);
        X509Certificate certificate = challenge.createCertificate(keys, Identifier.dns(domain));
        answer = new PrivateKeyEntry(keys.getPrivate(), new X509Certificate[] {certificate});
        if (challenge.getStatus() == Status.PENDING) {
            challenge.trigger();
        }
        if (pollWhile(authorization, Status.PENDING) != Status.VALID) {
            throw failures.ofValidation(
                    authorization.findChallenge(TlsAlpn01Challenge.class).flatMap(TlsAlpn01Challenge::getError));
        }
    }

    private void require(Order order, Status passing, Status wanted) throws AcmeException, InterruptedException {
        Status status = pollWhile(order, passing);
        if (status != wanted) {
            Optional<Problem> error = order.getError();
            throw error.isPresent()
                    ? new AcmeServerException(error.get())
                    : new AcmeException("the order is still " + status);
        }
    }

    /** Returns the first status that is not {@code passing}, or that one if it lasts too long. */
    private Status pollWhile(PollableResource resource, Status passing) throws AcmeException, InterruptedException {
        Duration waited = Duration.ZERO;
        for (int polls = 1; ; polls++) {
            var _ = resource.fetch();
            Duration pause =
                    Comparators.max(POLLS.after(polls), transport.retryAfter().orElse(Duration.ZERO));
            if (resource.getStatus() != passing || waited.compareTo(MAX_WAIT) >= 0) {
                return resource.getStatus();
            }
            Thread.sleep(Comparators.min(pause, MAX_WAIT.minus(waited)));
            waited = waited.plus(pause);
        }
    }

    private X509Certificate download(Order order, KeyPair keys) throws AcmeException, GeneralSecurityException {
        Certificate issued = order.getCertificate();
        issued.download();
        Instant end = issued.getCertificate().getNotAfter().toInstant();
        if (!clock.instant().isBefore(end)) {
            throw new CertificateExpiredException("by this machine's clock, the new certificate expired at " + end);
        }
        folder.storeCertificate(issued.getCertificateChain(), keys);
        return issued.getCertificate();
    }
}
