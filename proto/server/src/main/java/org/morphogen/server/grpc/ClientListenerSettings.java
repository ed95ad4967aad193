package org.morphogen.server.grpc;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/**
 * A port of its own for clients.
 *
 * @param listen where to listen; port 0 takes any free port
 * @param advertise where clients reach this process
 * @param certificate what clients see, usually of a public authority
 * @param privateKey the certificate's key
 * @param passphraseFile file with the pass phrase of an encrypted key
 * @param tokens who may ask; everybody if absent
 * @param proxies who may name the client
 * @param sendRate bytes a second for all clients and browsers together
 * @param callerSendRate bytes a second for each caller
 */
public record ClientListenerSettings(
        @Setting(
                "Address to listen on for clients, if 'clients' is set. The port of 'listen' is then for this party's processes and"
                        + " administrators alone.")
        Endpoint listen,

        @Setting("Address at which clients reach this process, if it differs from clients.listen.")
        Optional<Endpoint> advertise,

        @Setting("Certificate chain that clients see, PEM; usually of a public CA.")
        Optional<Path> certificate,

        @Setting("Private key of that certificate, PEM.") Optional<Path> privateKey,

        @Setting("File with the pass phrase of that key, if it is encrypted.")
        Optional<Path> passphraseFile,

        @Setting(
                "File with the clients that may ask: a line for each, with its name and its token. Each gets a fair share. None:"
                        + " everybody may ask.")
        Optional<Path> tokens,

        @Setting(
                value =
                        "Addresses or networks, such as 10.0.0.0/8, of proxies that name the client with the PROXY protocol."
                                + " They must; others are not believed.",
                byDefault = "[]")
        List<String> proxies,

        @Setting(
                "Bytes a second that this process sends to clients and browsers, who then take turns. Set it a little below"
                        + " the process's part of your line. None: TCP divides the line among connections.")
        Optional<ByteSize> sendRate,

        @Setting("Most bytes a second that one caller gets, over a minute; no limit if absent.")
        Optional<ByteSize> callerSendRate) {
    private static final long MIN_RATE_BYTES = 64 << 10;

    public ClientListenerSettings {
        proxies = List.copyOf(proxies);
        var _ = new TrustedProxies(proxies);
        requireRate("sendRate", sendRate);
        requireRate("callerSendRate", callerSendRate);
        if (certificate.isPresent() != privateKey.isPresent()) {
            throw new IllegalArgumentException("certificate and privateKey go together; set both or neither");
        }
        if (advertise.isEmpty() && listen.isWildcard()) {
            throw new IllegalArgumentException(
                    "advertise: must be set, since " + listen.host() + " is no address to call");
        }
    }

    private static void requireRate(String key, Optional<ByteSize> rate) {
        if (rate.filter(size -> size.bytes() < MIN_RATE_BYTES).isPresent()) {
            throw new IllegalArgumentException(key + ": must be at least 64KiB; leave it out for no limit");
        }
    }

    public TlsSettings tls() {
        return new TlsSettings(certificate, privateKey, passphraseFile, Optional.empty(), Optional.empty(), false);
    }
}
