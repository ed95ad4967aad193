package org.morphogen.transport;

import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.settings.Setting;

/**
 * TLS settings of one process; all files are in PEM form.
 *
 * @param certificate certificate chain of this process; required for a server, and for a client that calls party-only
 *     services
 * @param privateKey the certificate's key, PEM; may be encrypted
 * @param passphraseFile file with the pass phrase of an encrypted key
 * @param trusted whom this process believes when it calls others; if absent, the authorities that Java knows
 * @param members whose certificates may command this process if it is a server, each as its role allows
 * @param publicTrust whether a client without any of these files uses TLS nevertheless
 * @param tokenFile what takes the place of certificates on plain text
 */
public record TlsSettings(
        @Setting("Certificate chain of this process, PEM.") Optional<Path> certificate,

        @Setting("Private key of the certificate, PEM.") Optional<Path> privateKey,

        @Setting("File with the passphrase for the private key, if it is encrypted.")
        Optional<Path> passphraseFile,

        @Setting("CA certificates for verifying the servers that this process connects to, PEM.")
        Optional<Path> trusted,

        @Setting("CA certificates for verifying the party's processes and administrators, who may control"
                + " this process as"
                + " their role allows, PEM. Never a public CA.")
        Optional<Path> members,

        @Setting(
                value = "Connect with TLS even if no file is set, using Java's default trust store.",
                byDefault = "false")
        boolean publicTrust,

        @Setting("File with a token that takes the place of certificates on loopback. A server obeys only callers that"
                + " send it. If neither is set, it obeys every user of the machine.")
        Optional<Path> tokenFile) {

    /** Settings without TLS: plain text, which is allowed only on loopback. */
    public static final TlsSettings NONE = new TlsSettings(Optional.empty(), Optional.empty(), Optional.empty());

    /** Creates the settings of a process that only calls others, from the files that are present. */
    public TlsSettings(Optional<Path> certificate, Optional<Path> privateKey, Optional<Path> trusted) {
        this(certificate, privateKey, Optional.empty(), trusted, Optional.empty(), false);
    }

    /** Creates settings without a token. */
    public TlsSettings(
            Optional<Path> certificate,
            Optional<Path> privateKey,
            Optional<Path> passphraseFile,
            Optional<Path> trusted,
            Optional<Path> members,
            boolean publicTrust) {
        this(certificate, privateKey, passphraseFile, trusted, members, publicTrust, Optional.empty());
    }

    public TlsSettings {
        if (tokenFile.isPresent() && (certificate.isPresent() || trusted.isPresent() || publicTrust)) {
            throw new IllegalArgumentException("tokenFile: is for plain text; leave it out with certificates");
        }
        if (publicTrust && trusted.isPresent()) {
            throw new IllegalArgumentException("publicTrust and trusted are mutually exclusive; set only one");
        }
        if (members.isPresent() && certificate.isEmpty()) {
            throw new IllegalArgumentException(
                    "members: needs certificate and privateKey too; without them, anyone on this machine can"
                            + " control the process");
        }
        if (certificate.isPresent() != privateKey.isPresent()) {
            throw new IllegalArgumentException("certificate and privateKey go together; set both or neither");
        }
        if (passphraseFile.isPresent() && privateKey.isEmpty()) {
            throw new IllegalArgumentException("passphraseFile: needs privateKey, the key that it decrypts");
        }
    }

    /** Returns the settings for plain text on loopback, where only those who can read this file count as the party's own. */
    public static TlsSettings withToken(Path file) {
        Optional<Path> none = Optional.empty();
        return new TlsSettings(none, none, none, none, none, false, Optional.of(file));
    }

    /** Returns whether these settings mean plain text. */
    public boolean isEmpty() {
        return certificate.isEmpty() && trusted.isEmpty() && !publicTrust;
    }
}
