package org.morphogen.party.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Loopback;
import org.morphogen.transport.Endpoint;
import org.shredzone.acme4j.toolbox.AcmeUtils;

@Tag("long")
class AcmeFaultsTest extends AcmeRig {
    @ParameterizedTest
    @ValueSource(strings = {"/sign-me-up", NEW_ORDER, "/chalZ/", "/my-order/", "/certZ/"})
    void aKillKeepsTheAccountAndCostsNoSecondCertificate(String path) throws Exception {
        killAfterRequest(path);
        // Without the consent, a new account would be refused.
        restart(settings(DOMAIN, false));
        assertThat(party.presented(pebble.root())).isEqualTo(stored());
        assertThat(authority.requests(FINALIZE)).hasSize(1);
    }

    @Test
    void ordersAgainIfTheAuthorityHasForgottenTheOrder() throws Exception {
        killAfterRequest(FINALIZE);
        String order = authority.requests("/my-order/").getFirst().path();
        authority.on(order, (_, _) -> PebbleProxy.Reply.problem(404, "malformed"));
        restart();
        assertThat(authority.requests(FINALIZE)).hasSize(2);
    }

    @Test
    void restartsWithAClosedPortPlaceThreeOrdersAndThenWait() throws Exception {
        party.close();
        for (int start = 0; start < 10; start++) {
            assertThat(failure()).contains("TCP port 443 is open");
        }
        assertThat(authority.requests(NEW_ORDER)).hasSize(3);
        party = new ViewBehindIngress(publicPort, acme.file(), name -> acme.challenge(name));
        advance(Duration.ofMinutes(15));
        restart();
        assertThat(party.presented(pebble.root())).isEqualTo(stored());
    }

    @Test
    void aDomainThatLeadsElsewhereLosesNothing() throws Exception {
        Loopback.assumeSeveralAddresses();
        restart();
        pebble.resolve("elsewhere.example", "127.0.0.2");
        Endpoint elsewhere = new Endpoint("127.0.0.2", publicPort.port());
        try (var _ = new ViewBehindIngress(elsewhere, pebble.directoryCa(), _ -> Optional.empty())) {
            assertThat(failure(settings("elsewhere.example", true))).contains("--domain points to this machine");
        }
        restart();
        assertThat(authority.requests(FINALIZE)).hasSize(1);
    }

    @Test
    void replacesDamagedFiles() throws Exception {
        restart();
        AcmeFolder files = new AcmeFolder(settings(DOMAIN, true));
        for (Path file : List.of(files.accountFile(), files.ordersFile(), files.certificateFile())) {
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
            Files.writeString(Path.of(file + ".tmp"), "left by a crash");
        }
        restart();
        assertThat(party.presented(pebble.root())).isEqualTo(stored());
        assertThat(Path.of(files.accountFile() + ".damaged")).exists();
    }

    @Test
    void aFailingRenewalIsAProblemUntilItSucceeds() throws Exception {
        restart();
        authority.on(NEW_ORDER, (_, _) -> PebbleProxy.Reply.problem(429, "rateLimited"));
        pass(Duration.ofDays(61));
        pass(Duration.ofMinutes(30));
        assertThat(warnings.getLast()).contains("has applied a rate limit");
        assertThat(authority.requests(NEW_ORDER)).hasSize(2);
        authority.clearRules();
        var before = stored();
        pass(Duration.ofHours(1));
        assertThat(stored()).isNotEqualTo(before);
    }

    @Test
    void renewsInTheSuggestedWindowAndPassesOnANewAddress() throws Exception {
        restart();
        X509Certificate first = stored();
        String id = AcmeUtils.getRenewalUniqueIdentifier(first);
        authority.suggestRenewal(time().plus(Duration.ofDays(10)), time().plus(Duration.ofDays(11)));
        authority.on(
                NEW_ORDER,
                (order, real) ->
                        order.payload().contains(id) ? PebbleProxy.Reply.problem(409, "alreadyReplaced") : real.call());
        Optional<Path> trusted = Optional.of(pebble.directoryCa());
        restart(new AcmeSettings(DOMAIN, authority.directory(), trusted, Optional.of("new@a.example"), true, folder));
        pass(Duration.ofDays(9));
        assertThat(stored()).isEqualTo(first);
        pass(Duration.ofDays(2));
        assertThat(stored()).isNotEqualTo(first);
        assertThat(authority.requests("/window/" + id)).hasSize(2);
        assertThat(authority.requests(NEW_ORDER)).hasSize(3);
        assertThat(authority.requests("/my-account/").getLast().payload()).contains("mailto:new@a.example");
    }

    @Test
    void namesADirectoryThatIsNone() {
        for (String body : List.of("<html>", "{}", " ".repeat(2 << 20))) {
            authority.on("/dir", (_, _) -> PebbleProxy.Reply.json(body));
            assertThat(failure()).contains("Check --acme-directory");
        }
    }
}
