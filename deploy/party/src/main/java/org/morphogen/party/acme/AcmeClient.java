package org.morphogen.party.acme;

import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.TrustedCas;
import org.shredzone.acme4j.Account;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JSON;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the authority, within its rate limits. One thread at a time may use it; {@link #challenge} is thread-safe. */
final class AcmeClient {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeClient.class);

    private final AcmeSettings settings;
    private final AcmeFolder folder;
    private final InstantSource clock;
    private final TrustedCas trusted;
    private final AcmeFailures failures;
    private volatile @Nullable OrderAttempt running;

    AcmeClient(AcmeSettings settings, AcmeFolder folder, InstantSource clock) {
        this.settings = settings;
        this.folder = folder;
        this.clock = clock;
        this.trusted = new TrustedCas("--acme-trusted", settings.trusted());
        this.failures = new AcmeFailures(settings);
    }

    Optional<PrivateKeyEntry> challenge() {
        return Optional.ofNullable(running).flatMap(OrderAttempt::challenge);
    }

    /**
     * Obtains a certificate and stores it, or fails with a {@link MorphogenException}.
     *
     * @param maxPause how long a failure may delay the next order, unless the authority asks for more
     */
    X509Certificate obtain(Optional<X509Certificate> replaced, Duration maxPause) throws InterruptedException {
        requireNoPause(folder.orders());
        AcmeTransport transport = new AcmeTransport(trusted);
        try (transport) {
            OrderAttempt attempt = new OrderAttempt(settings, folder, clock, transport, logIn(transport));
            running = attempt;
            X509Certificate certificate = attempt.run(replaced, maxPause);
            folder.storeOrders(OrderHistory.obtained(clock.instant()));
            return certificate;
        } catch (AcmeException | GeneralSecurityException | RuntimeException e) {
            passOnInterrupt();
            MorphogenException failure = failures.of(e);
            OrderHistory orders =
                    folder.orders().failed(failure.explain(), clock.instant(), transport.retryAfterError());
            folder.storeOrders(orders);
            requireNoPause(orders);
            throw failure;
        } finally {
            running = null;
        }
    }

    private void requireNoPause(OrderHistory orders) {
        if (orders.pause().covers(clock.instant())) {
            throw AcmeFailures.paused(orders, folder.ordersFile());
        }
    }

    /** Finds the key's account, or registers one. */
    private Login logIn(AcmeTransport transport) throws AcmeException {
        Session session = new Session(settings.directory(), transport);
        Optional<URI> terms = session.getMetadata().getTermsOfService();
        AccountBuilder account = new AccountBuilder().useKeyPair(folder.accountKey());
        if (settings.acceptsTerms()) {
            account.agreeToTermsOfService();
        }
        if (settings.acceptsTerms() || terms.isEmpty()) {
            settings.email().ifPresent(account::addEmail);
        } else {
            account.onlyExisting();
        }
        try {
            Login login = account.createLogin(session);
            updateContact(login.getAccount());
            return login;
        } catch (AcmeServerException e) {
            throw failures.ofAccount(e, terms, folder.accountFile());
        }
    }

    private void updateContact(Account account) {
        Optional<URI> contact = settings.email().map(email -> URI.create("mailto:" + email));
        if (contact.isPresent() && !account.getContacts().contains(contact.get())) {
            Account.EditableAccount change = account.modify();
            change.getContacts().clear();
            try {
                change.addContact(contact.get()).commit();
            } catch (AcmeException e) {
                // This must not cost the party its certificate.
                LOG.warn(
                        "--email: cannot update the contact address, so the authority keeps the" + " old one: {}",
                        e.getMessage());
            }
        }
    }

    /** Returns when the authority wants a certificate renewed; empty if it does not say so now. */
    Optional<RenewalSchedule.Window> renewalWindow(X509Certificate certificate) throws InterruptedException {
        AcmeTransport transport = new AcmeTransport(trusted);
        Session session = new Session(settings.directory(), transport);
        try (transport;
                Connection connection = session.connect()) {
            String base = session.resourceUrl(Resource.RENEWAL_INFO).toString().replaceFirst("/$", "");
            URI url = URI.create(base + "/" + AcmeUtils.getRenewalUniqueIdentifier(certificate));
            connection.sendRequest(url.toURL(), session, null);
            JSON window = connection.readJsonResponse().get("suggestedWindow").asObject();
            return Optional.of(new RenewalSchedule.Window(
                    window.get("start").asInstant(), window.get("end").asInstant(), transport.retryAfter()));
        } catch (AcmeException | IOException | RuntimeException e) {
            passOnInterrupt();
            LOG.debug("The authority did not suggest a renewal time", e);
            return Optional.empty();
        }
    }

    /** An interrupt comes out of acme4j as a failure of the network. */
    private static void passOnInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
