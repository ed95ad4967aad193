package org.morphogen.party.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.WatchViewRequest;

@Tag("slow")
class AcmeCertificateTest extends AcmeRig {
    @Test
    void renewsInTheBackgroundWhileCallsRun() throws Exception {
        assertThat(authority.requests("/")).isEmpty();
        acme.start();
        X509Certificate first = party.presented(pebble.root());
        assertThat(acme.challenge(DOMAIN)).isEmpty();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }
        }
        ManagedChannel channel = party.channel(DOMAIN, pebble.root());
        try {
            var views = ClusterViewServiceGrpc.newBlockingStub(channel);
            Iterator<ClusterView> stream = views.watch(WatchViewRequest.getDefaultInstance());
            assertThat(stream.next()).isNotNull();
            advance(Duration.ofDays(61));
            await().pollInterval(Duration.ofMillis(50)).until(() -> {
                boolean renewed = !party.presented(pebble.root()).equals(first);
                assertThat(views.get(GetViewRequest.getDefaultInstance())).isEqualTo(stream.next());
                return renewed;
            });
        } finally {
            channel.shutdownNow();
        }
        assertThat(stored().getPublicKey()).isNotEqualTo(first.getPublicKey());
        // By the test's clock the new certificate is due too.
        restart();
        pass(Duration.ofDays(1));
        assertThat(authority.requests(NEW_ORDER)).hasSize(2);
    }

    @Test
    void aKillLosesNoIssuedCertificateAndAValidOneNeedsNoAuthority() throws Exception {
        killAfterRequest(FINALIZE);
        restart(settings(DOMAIN, false));
        assertThat(authority.requests(NEW_ORDER)).hasSize(1);

        authority.close();
        advance(Duration.ofDays(89));
        restart();
        pass(Duration.ZERO);
        assertThat(warnings.getLast()).contains("could not be renewed", "cannot be reached");
        assertThat(party.presented(pebble.root())).isEqualTo(stored());
        advance(Duration.ofDays(2));
        assertThat(failure()).contains("cannot be reached", "--acme-directory");
    }

    @Test
    void namesTheTerms() {
        assertThat(failure(settings(DOMAIN, false))).contains("data:text/plain,", "--accept-terms", "--certificate");
        assertThat(authority.requests("/"))
                .noneMatch(request -> request.payload().contains("termsOfServiceAgreed"));
    }

    @Test
    void namesAnUntrustedAuthority() {
        assertThat(failure(
                        new AcmeSettings(DOMAIN, pebble.directory(), Optional.empty(), Optional.empty(), true, folder)))
                .contains("is not trusted", "--acme-trusted");
    }

    @Test
    void namesADomainThatDoesNotResolve() {
        assertThat(failure(settings("unknown.example", true))).contains("cannot resolve", "A or AAAA record");
    }

    @ParameterizedTest
    @CsvSource({"429,rateLimited,has applied a rate limit", "503,serverInternal,try again later"})
    void restartsObeyRetryAfter(int status, String type, String text) {
        authority.on("/dir", (_, _) -> PebbleProxy.Reply.problem(status, type, "Retry-After: 86400"));
        String first = failure();
        assertThat(first).contains(text, "two lines", "no certificate will be ordered before");
        advance(Duration.ofHours(23));
        assertThat(failure()).isEqualTo(first);
        assertThat(authority.requests("/")).hasSize(1);
        advance(Duration.ofHours(2));
        assertThat(failure()).contains(text);
        assertThat(authority.requests("/")).hasSize(2);
    }
}
