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
        @Setting("Address to listen on for clients, if 'clients' is set. The 'listen' port is then reserved for this"
                + " party's processes and administrators.")
        Endpoint listen,

        @Setting("Address at which clients reach this process, if it differs from clients.listen.")
        Optional<Endpoint> advertise,

        @Setting("Certificate chain that clients see, PEM; usually from a public CA.")
        Optional<Path> certificate,

        @Setting("Private key of that certificate, PEM.") Optional<Path> privateKey,

        @Setting("File with the passphrase for that key, if it is encrypted.")
        Optional<Path> passphraseFile,

        @Setting("File of authorized clients, with one name and token per line. Each gets a fair share. If unset,"
                + " anyone may query.")
        Optional<Path> tokens,

        @Setting(
                value = "Addresses or networks, such as 10.0.0.0/8, of proxies that identify the client with the"
                        + " PROXY protocol. The header is required from these and trusted from no others.",
                byDefault = "[]")
        List<String> proxies,

        @Setting("Maximum bytes per second sent to clients and browsers, shared fairly among them. Set it slightly"
                + " below this process's share of your bandwidth. If unset, TCP divides the bandwidth among"
                + " connections.")
        Optional<ByteSize> sendRate,

        @Setting("Maximum bytes per second sent to one caller, averaged over a minute; unlimited if unset.")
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
                    "advertise: must be set, since " + listen.host() + " is a wildcard address");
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
