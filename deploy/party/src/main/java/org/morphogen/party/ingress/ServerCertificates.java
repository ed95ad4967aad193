package org.morphogen.party.ingress;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.SslContexts;
import org.morphogen.transport.TlsContexts;
import org.morphogen.transport.TlsSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificates that the ingress presents: the party's own, and those of ACME's challenges. Thread-safe. */
final class ServerCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(ServerCertificates.class);

    private final Path certificate;
    private final Path privateKey;
    private final Function<String, Optional<PrivateKeyEntry>> challengeForName;
    private Optional<SslContext> own;
    private String reported = "";
    /** Anybody may ask for a pending challenge, and a context takes far longer to make than a handshake. */
    private @Nullable Challenge lastChallenge;

    private record Challenge(X509Certificate certificate, SslContext context) {}

    /** Fails with SETTINGS_INVALID if both files exist and cannot be used. */
    ServerCertificates(
            Path certificate, Path privateKey, Function<String, Optional<PrivateKeyEntry>> challengeForName) {
        this.certificate = certificate;
        this.privateKey = privateKey;
        this.challengeForName = challengeForName;
        this.own = read();
    }

    /** Returns the party's certificate. Until there is one, each call looks for the files; then they are watched. */
    synchronized Optional<SslContext> own() {
        try {
            own = own.or(this::read);
        } catch (MorphogenException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(reported)) {
                reported = problem;
                LOG.warn("The public port has no certificate yet. {}", problem);
            }
        }
        return own;
    }

    private Optional<SslContext> read() {
        if (Files.notExists(certificate) || Files.notExists(privateKey)) {
            return Optional.empty();
        }
        TlsSettings files = new TlsSettings(Optional.of(certificate), Optional.of(privateKey), Optional.empty());
        return TlsContexts.identity(files, () -> {})
                .map(identity -> context(
                        SslContextBuilder.forServer(identity),
                        ApplicationProtocolNames.HTTP_2,
                        ApplicationProtocolNames.HTTP_1_1));
    }

    /** Returns the certificate of the challenge that is pending for a name. */
    Optional<SslContext> challenge(String name) {
        return challengeForName.apply(name).map(this::challengeContext);
    }

    private synchronized SslContext challengeContext(PrivateKeyEntry entry) {
        X509Certificate wanted = (X509Certificate) entry.getCertificate();
        if (lastChallenge == null || !lastChallenge.certificate().equals(wanted)) {
            SslContextBuilder builder = SslContextBuilder.forServer(entry.getPrivateKey(), wanted);
            lastChallenge = new Challenge(wanted, context(builder, ClientHello.ACME_PROTOCOL));
        }
        return lastChallenge.context();
    }

    private static SslContext context(SslContextBuilder builder, String... protocols) {
        builder.ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        protocols));
        return SslContexts.withoutSessions(builder);
    }
}
