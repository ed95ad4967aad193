package org.morphogen.party.acme;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.process.FreePorts;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PemFiles;

/** Pebble for a test class; and for each test a folder, an ingress, a proxy before Pebble, and a clock. */
abstract class AcmeRig {
    static final String DOMAIN = "pir.a.example";
    static final String NEW_ORDER = "/order-plz";
    static final String FINALIZE = "/finalize-order/";

    static Pebble pebble;
    static Endpoint publicPort;
    private static FreePorts ports;

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());

    @TempDir
    Path folder;

    PebbleProxy authority;
    ViewBehindIngress party;
    volatile AcmeCertificate acme;
    protected final List<String> warnings = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void startPebble(@TempDir Path own) throws Exception {
        ports = new FreePorts();
        publicPort = ports.next();
        pebble = Pebble.start(own, "127.0.0.1", publicPort.port(), Duration.ofDays(90));
        pebble.resolve(DOMAIN, "127.0.0.1");
    }

    @AfterAll
    static void stopPebble() {
        ports.close();
        if (pebble != null) {
            pebble.close();
        }
    }

    @BeforeEach
    void openParty() throws Exception {
        authority = new PebbleProxy(pebble);
        acme = new AcmeCertificate(settings(DOMAIN, true), this::time, warnings::add);
        party = new ViewBehindIngress(publicPort, acme.file(), name -> acme.challenge(name));
    }

    @AfterEach
    void closeParty() {
        acme.close();
        party.close();
        authority.close();
    }

    AcmeSettings settings(String domain, boolean acceptsTerms) {
        Optional<Path> trusted = Optional.of(pebble.directoryCa());
        return new AcmeSettings(domain, authority.directory(), trusted, Optional.empty(), acceptsTerms, folder);
    }

    /** Starts as a new process does, but leaves the renewals to {@link #pass}. */
    void restart(AcmeSettings settings) throws InterruptedException {
        acme = new AcmeCertificate(settings, this::time, warnings::add);
        acme.obtainUnlessValid();
    }

    void restart() throws InterruptedException {
        restart(settings(DOMAIN, true));
    }

    String failure(AcmeSettings settings) {
        return catchThrowableOfType(MorphogenException.class, () -> restart(settings))
                .explain();
    }

    String failure() {
        return failure(settings(DOMAIN, true));
    }

    /** An interrupted order writes nothing more, so it leaves the files that a killed process would. */
    void killAfterRequest(String path) throws Exception {
        Thread ordering = Thread.currentThread();
        CountDownLatch ended = new CountDownLatch(1);
        authority.on(path, (_, real) -> {
            PebbleProxy.Reply reply = real.call();
            ordering.interrupt();
            ended.await();
            return reply;
        });
        try {
            assertThatThrownBy(this::restart).isInstanceOf(InterruptedException.class);
        } finally {
            authority.clearRules();
            ended.countDown();
        }
    }

    Instant time() {
        return Objects.requireNonNull(now.get());
    }

    void advance(Duration time) {
        now.set(time().plus(time));
    }

    void pass(Duration time) throws InterruptedException {
        advance(time);
        acme.renewIfDue();
    }

    X509Certificate stored() {
        return PemFiles.certificates("stored", acme.file()).getFirst();
    }
}
