package org.morphogen.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.grpc.EchoServer;

/** Processes whose private keys are encrypted. */
final class EncryptedKeyTest {
    private static final byte[] DATA = {7, 8, 9};
    private static final String PASSPHRASE = "Grüße, pass phrase";

    @TempDir
    private Path folder;

    private Authority authority;
    private Path passphraseFile;

    @BeforeEach
    void issue() throws Exception {
        authority = new Authority(folder, "authority");
        passphraseFile = Files.writeString(folder.resolve("passphrase"), PASSPHRASE + "\n");
    }

    @Test
    void serversAndClientsUseEncryptedKeys() throws Exception {
        TlsSettings client = encrypted(authority.issue("client", "127.0.0.1"), PASSPHRASE);
        try (EchoServer server = new EchoServer(encrypted(authority.issue("server", "127.0.0.1"), PASSPHRASE))) {
            assertThat(server.callPartyOnly(client, DATA)).isEqualTo(DATA);
        }
    }

    @Test
    void aChangedKeyIsReadAgainOnceItsPassPhraseIsThere() throws Exception {
        TlsSettings settings = encrypted(authority.issue("server", "127.0.0.1"), PASSPHRASE);
        TlsSettings client = authority.issue("client", "127.0.0.1");
        try (EchoServer server = new EchoServer(settings)) {
            // Replaces the server's files by others for another address, which shows whether the server uses them.
            TlsSettings next = encrypted(authority.issue("elsewhere", "127.0.0.9"), "another one");
            Files.move(file(next.certificate()), file(settings.certificate()), StandardCopyOption.REPLACE_EXISTING);
            Files.move(file(next.privateKey()), file(settings.privateKey()), StandardCopyOption.REPLACE_EXISTING);
            ReloadingFiles.checkAll();
            assertThat(server.callPartyOnly(client, DATA)).isEqualTo(DATA);
            Files.writeString(passphraseFile, "another one");
            ReloadingFiles.checkAll();
            assertThat(failure(() -> server.callOpen(client)))
                    .hasMessageContaining("its certificate is for another name or address");
        }
    }

    @Test
    void aWrongOrMissingPassPhraseIsToldWithoutIt() throws Exception {
        TlsSettings plain = authority.issue("server", "127.0.0.1");
        TlsSettings settings = encrypted(plain, PASSPHRASE);
        Path key = settings.privateKey().orElseThrow();

        assertThat(failure(() -> new EchoServer(plain)))
                .hasMessageStartingWith("tls.privateKey: " + key + " is encrypted.")
                .hasMessageContaining("set passphraseFile, next to privateKey, to that file");
        Files.writeString(passphraseFile, "wrong secret");
        assertThat(failure(() -> new EchoServer(settings)))
                .hasMessageContaining(
                        key + " cannot be decrypted with the passphrase on the first line of " + passphraseFile)
                .hasMessageNotContaining("wrong secret")
                .hasNoCause();
        Files.delete(passphraseFile);
        assertThat(failure(() -> new EchoServer(settings)))
                .hasMessageContaining("tls.passphraseFile: " + passphraseFile + " cannot be read: no such file");
        assertThat(failure(() -> GrpcChannels.checkClient(settings))).hasMessageContaining("tls.passphraseFile");
    }

    /** The resource was made with {@code openssl pkcs8 -topk8 -v2 aes-256-cbc}, and its pass phrase is "for tests". */
    @Test
    void opensWhatOpensslEncrypts() throws Exception {
        assertThat(open("openssl-aes256.key", "for tests").getEncoded()).hasSizeGreaterThan(100);
    }

    /** The resource was made with {@code openssl pkcs8 -topk8 -scrypt}. */
    @Test
    void saysHowToEncryptAKeyThatJavaCannotOpen() {
        assertThat(failure(() -> open("openssl-scrypt.key", "for tests")))
                .hasMessageContaining("uses encryption that Java does not support")
                .hasMessageContaining("openssl pkcs8 -topk8 -v2 aes-256-cbc");
    }

    private PKCS8EncodedKeySpec open(String resource, String passphrase) throws Exception {
        Files.writeString(passphraseFile, passphrase);
        Path file = folder.resolve(resource);
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(resource))) {
            Files.copy(in, file);
        }
        // A key in PKCS#8 names its own algorithm, so any public key will do.
        return new PemKey("tls.privateKey", file, Optional.of(passphraseFile))
                .read(KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic());
    }

    private static Path file(Optional<Path> setting) {
        return setting.orElseThrow();
    }

    private static byte[] der(String pem) {
        return Base64.getMimeDecoder().decode(pem.replaceAll("-----.*?-----", ""));
    }

    /** Encrypts the private key in its file, and returns the settings with the pass phrase's file. */
    private TlsSettings encrypted(TlsSettings plain, String passphrase) throws Exception {
        Path file = plain.privateKey().orElseThrow();
        PrivateKey key =
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der(Files.readString(file))));
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(new JcaPKCS8Generator(
                    key,
                    new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                            .setProvider(new BouncyCastleProvider())
                            .setPRF(PKCS8Generator.PRF_HMACSHA256)
                            .setPassword(passphrase.toCharArray())
                            .build()));
        }
        Files.writeString(file, text.toString());
        return new TlsSettings(
                plain.certificate(),
                plain.privateKey(),
                Optional.of(passphraseFile),
                plain.trusted(),
                plain.members(),
                false);
    }

    private static MorphogenException failure(ThrowingCallable call) {
        MorphogenException failure = catchThrowableOfType(MorphogenException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.reason()).isIn(FailureReason.SETTINGS_INVALID, FailureReason.UNAVAILABLE);
        return failure;
    }
}
