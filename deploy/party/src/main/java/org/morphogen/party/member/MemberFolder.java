package org.morphogen.party.member;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.certificate.PartyCa;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.runtime.disk.ChecksummedFile;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.transport.PemFiles;
import org.morphogen.transport.ReloadingFiles;
import org.morphogen.transport.TlsSettings;

/** A member's CA, certificate and copy of the roster. Only the party's user can read them. */
public record MemberFolder(Path root) {

    /** The roster names each CA for good, so it must outlast its machine. */
    private static final Duration CA_LIFE = Duration.ofDays(36_500);

    private static final Duration RENEW_BEFORE = Duration.ofDays(120);

    /** Whether this machine has enrolled or opted in, even if its roster is damaged. */
    public boolean isMember() {
        return rosterFiles().anyMatch(Files::exists);
    }

    /** Fails with STORAGE_FAILED if both copies are damaged. */
    public Roster read() throws IOException {
        Optional<byte[]> stored = rosterFiles()
                .flatMap(file -> ChecksummedFile.read(file).stream())
                .findFirst();
        return new Roster(RosterRecord.parseFrom(stored.orElseThrow(() -> damaged("copies of the roster"))));
    }

    /** The bundle comes first, so that it is never older than the roster. */
    void write(Roster roster) throws IOException {
        writeBundle(roster);
        for (Path file : rosterFiles().toList()) {
            ChecksummedFile.write(file, roster.record().toByteArray());
        }
    }

    void writeBundle(Roster roster) throws IOException {
        byte[] text = pem(roster.members().stream().map(Member::getCa).toList());
        if (Files.notExists(bundle()) || !Arrays.equals(Files.readAllBytes(bundle()), text)) {
            DurableFile.write(bundle(), text);
            ReloadingFiles.checkAll();
        }
    }

    static byte[] pem(List<ByteString> certificates) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            for (ByteString certificate : certificates) {
                writer.writeObject(new PemObject("CERTIFICATE", certificate.toByteArray()));
            }
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the certificate of this machine's CA, which the first call creates. */
    ByteString ca() throws IOException {
        createPrivate(root);
        return ByteString.copyFrom(authority().encoded());
    }

    /** Returns the key by which this machine proves to the other party which member it is. */
    public PrivateKey signingKey() {
        return PartyCa.existing(root).key();
    }

    static void createPrivate(Path folder) throws IOException {
        DurableFile.createFolders(folder);
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }

    private PartyCa authority() {
        // Trust stores find an issuer by its name.
        return PartyCa.in(root, "Morphogen machine " + UUID.randomUUID(), CA_LIFE);
    }

    /** Issues this machine's certificate anew if it is damaged, is not valid now, or ends within four months. */
    void renewIfDue(Member self, Instant now) {
        if (!isUsableUntil(now, now.plus(RENEW_BEFORE))) {
            issue(self);
        }
    }

    /** All of a machine's processes run as one user, so they share one certificate with all roles. */
    void issue(Member self) {
        authority()
                .issueCombined(
                        identity(),
                        "CN=" + Roster.nodeId(self) + ",OU=node,OU=coordinator,OU=operator",
                        self.getHost());
    }

    private boolean isUsableUntil(Instant now, Instant end) {
        try {
            X509Certificate own = PemFiles.certificates("", identity()).getFirst();
            var _ = PemFiles.privateKey("", identity(), Optional.empty(), identity(), own);
            return !own.getNotBefore().toInstant().isAfter(now)
                    && own.getNotAfter().toInstant().isAfter(end);
        } catch (MorphogenException _) {
            return false;
        }
    }

    MorphogenException damaged(String what) {
        return FailureReason.STORAGE_FAILED
                .because("The " + what + " in " + root + " are lost or damaged.")
                .advising("Remove this machine on another member, and enrol it again with a new --folder.");
    }

    public TlsSettings tls() {
        Optional<Path> own = Optional.of(identity());
        return new TlsSettings(own, own, Optional.empty(), Optional.of(bundle()), Optional.of(bundle()), false);
    }

    /** Returns the file with this machine's certificate and key. */
    public Path identity() {
        return root.resolve("machine.pem");
    }

    Path caCertificate() {
        return root.resolve("authority.pem");
    }

    Path caKey() {
        return root.resolve("authority.key");
    }

    /** Returns the file with the last roster that another member has sealed. */
    Path reminder(Member other) {
        return root.resolve("reminder-" + other.getNumber());
    }

    /** Returns the empty file that marks a folder as a copy, whose member runs elsewhere. */
    Path superseded() {
        return root.resolve("superseded");
    }

    /** Returns the file with the CAs of all members. */
    public Path bundle() {
        return root.resolve("members.pem");
    }

    /** Returns the empty file that marks a machine as removed. Its roster may not say so, since no member gives it a newer one. */
    Path removed() {
        return root.resolve("removed");
    }

    private Stream<Path> rosterFiles() {
        return Stream.of(root.resolve("roster"), root.resolve("roster.copy"));
    }
}
