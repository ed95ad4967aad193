package org.morphogen.party.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.party.certificate.PartyCa;
import org.morphogen.transport.PemFiles;

/**
 * A party keeps the account, the certificate and the unfinished renewal of an earlier release. It would replace what it
 * cannot read, but an authority issues only a few certificates a week.
 */
class EarlierReleaseTest {
    private static final String DOMAIN = "pir.a.example";
    private static final String ACCOUNT = "account.der";
    private static final Instant OBTAINED = Instant.parse("2027-01-01T00:00:00Z");
    private static final Instant FAILED = Instant.parse("2027-03-01T00:00:00Z");
    private static final String ORDER = "https://acme.invalid/order/1";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = "0.8.0")
    void keepsItsAccountCertificateAndOrders(String release) throws IOException {
        try (InputStream archive = Files.newInputStream(archiveOf(release))) {
            FolderArchive.read(archive, folder);
        }
        AcmeFolder files = open();

        assertThat(files.accountKey().getPublic().getEncoded()).isEqualTo(Files.readAllBytes(folder.resolve(ACCOUNT)));
        assertThat(files.certificate()).isPresent();
        assertThat(files.nextKey()).isPresent();
        assertThat(files.orders()).isEqualTo(orders());
    }

    /** Records this version's folder, with keys that serve nothing else. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record(@TempDir Path authority) throws IOException, GeneralSecurityException {
        Path issued = authority.resolve("issued.pem");
        PartyCa.in(authority, "Test authority").issueCombined(issued, "CN=" + DOMAIN, DOMAIN);
        List<X509Certificate> chain = PemFiles.certificates("", issued);
        KeyPair keys = new KeyPair(
                chain.getFirst().getPublicKey(),
                PemFiles.privateKey("", issued, Optional.empty(), issued, chain.getFirst()));
        AcmeFolder files = open();
        Files.write(folder.resolve(ACCOUNT), files.accountKey().getPublic().getEncoded());
        files.storeCertificate(chain, keys);
        var _ = files.newNextKey();
        files.storeOrders(orders());
        FolderArchive.write(folder, _ -> true, archiveOf(System.getProperty("record.release")));
    }

    private static OrderHistory orders() {
        return new OrderHistory(
                OBTAINED.toEpochMilli(), 3, Pause.of(FAILED, Duration.ofHours(1)), "The order has failed.", ORDER);
    }

    private AcmeFolder open() {
        URI directory = URI.create("https://acme.invalid/directory");
        return new AcmeFolder(
                new AcmeSettings(DOMAIN, directory, Optional.empty(), Optional.empty(), true, folder.resolve("acme")));
    }

    private static Path archiveOf(String release) {
        return Path.of("../src/test/resources/releases", release + "-acme.zip");
    }
}
