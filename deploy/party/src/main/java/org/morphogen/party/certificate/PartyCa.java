package org.morphogen.party.certificate;

import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.disk.DurableFile;

/** A party's own certificate authority, in a folder. Not thread-safe. */
public final class PartyCa {
    private static final String NAME = "authority";
    private static final Duration OWN_LIFE = Duration.ofDays(3650);
    private static final Duration LIFE = Duration.ofDays(397);
    private static final Duration CLOCKS_DIFFER = Duration.ofHours(1);
    private static final int SERIAL_BITS = 120;

    private final Path folder;
    private final X509Certificate certificate;
    private final PrivateKey key;

    public record CertificateFiles(Path certificate, Path key, Path both) {}

    private interface Making<T> {
        T run() throws GeneralSecurityException, IOException, OperatorCreationException;
    }

    private PartyCa(Path folder, X509Certificate certificate, PrivateKey key) {
        this.folder = folder;
        this.certificate = certificate;
        this.key = key;
    }

    /** Opens the authority of a folder; fails with REQUEST_INVALID if there is none. */
    public static PartyCa existing(Path folder) {
        if (!Files.exists(folder.resolve(NAME + ".pem"))) {
            throw FailureReason.REQUEST_INVALID.because(
                    "--folder: there is no CA in " + folder + ". Create one with 'morphogen certificates make'.");
        }
        return in(folder, "");
    }

    /** Opens the authority of a folder, or makes one there with this name. */
    public static PartyCa in(Path folder, String name) {
        return in(folder, name, OWN_LIFE);
    }

    /** Does the same, with a lifetime for a new authority. */
    public static PartyCa in(Path folder, String name, Duration life) {
        return trying(folder, () -> {
            Path certificateFile = folder.resolve(NAME + ".pem");
            Path keyFile = folder.resolve(NAME + ".key");
            if (Files.exists(certificateFile)) {
                return new PartyCa(folder, certificate(certificateFile), key(keyFile));
            }
            Files.createDirectories(folder);
            KeyPair keys = newKeys();
            X500Name self = new X500Name("CN=" + name);
            JcaX509v3CertificateBuilder builder = builder(self, self, keys, life);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            X509Certificate made = signed(builder, keys.getPrivate());
            writeSecret(keyFile, new JcaPKCS8Generator(keys.getPrivate(), null));
            write(certificateFile, made);
            return new PartyCa(folder, made, keys.getPrivate());
        });
    }

    /** Returns when the certificate with this name ends; empty if there is none. */
    public Optional<Instant> end(String name) {
        Path file = folder.resolve(name + ".pem");
        return Files.exists(file)
                ? Optional.of(
                        trying(folder, () -> certificate(file).getNotAfter().toInstant()))
                : Optional.empty();
    }

    /** Returns whether there is a certificate for this holder, with the same role and hosts. */
    public boolean hasIssued(Holder holder) {
        Path file = folder.resolve(holder.name() + ".pem");
        return Files.exists(file)
                && trying(folder, () -> {
                    X509CertificateHolder there = read(file, X509CertificateHolder.class);
                    Optional<GeneralNames> hosts = Optional.ofNullable(
                            GeneralNames.fromExtensions(there.getExtensions(), Extension.subjectAlternativeName));
                    return there.getSubject().equals(new X500Name(holder.subject()))
                            && Arrays.equals(
                                    hosts.map(GeneralNames::getNames).orElse(new GeneralName[0]), hosts(holder));
                });
    }

    /** Makes a certificate with a new key, in place of the one that is there. Each file is replaced at once. */
    public CertificateFiles issue(Holder holder) {
        return trying(folder, () -> issue(holder.name(), new X500Name(holder.subject()), hosts(holder)));
    }

    private static GeneralName[] hosts(Holder holder) {
        return holder.hosts().stream().map(PartyCa::generalName).toArray(GeneralName[]::new);
    }

    private static GeneralName generalName(String host) {
        return new GeneralName(isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    /** Makes a certificate for the holder of an earlier one, in its place. */
    public CertificateFiles renew(String name) {
        return trying(folder, () -> {
            X509Certificate old = certificate(folder.resolve(name + ".pem"));
            return issue(name, name(old), hosts(old));
        });
    }

    /** Returns whose certificate it is, with the parts of the name in their order. */
    private static X500Name name(X509Certificate certificate) {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    private static GeneralName[] hosts(X509Certificate of) throws CertificateParsingException {
        return Optional.ofNullable(of.getSubjectAlternativeNames()).stream()
                .flatMap(names -> names.stream())
                .map(name -> new GeneralName((Integer) name.get(0), (String) name.get(1)))
                .toArray(GeneralName[]::new);
    }

    /** Writes a certificate and its key into one file, so that a crash cannot part them. */
    public void issueCombined(Path file, String subject, String host) {
        var _ = trying(folder, () -> {
            KeyPair keys = newKeys();
            X509Certificate made = certify(new X500Name(subject), new GeneralName[] {generalName(host)}, keys);
            writeSecret(file, made, new JcaPKCS8Generator(keys.getPrivate(), null));
            return made;
        });
    }

    public PrivateKey key() {
        return key;
    }

    /** Returns the authority's own certificate in DER. */
    public byte[] encoded() {
        return trying(folder, certificate::getEncoded);
    }

    private X509Certificate certify(X500Name subject, GeneralName[] hosts, KeyPair keys)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        JcaX509v3CertificateBuilder builder = builder(name(certificate), subject, keys, LIFE);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
        }));
        if (hosts.length > 0) {
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts));
        }
        return signed(builder, key);
    }

    private CertificateFiles issue(String name, X500Name subject, GeneralName[] hosts)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        KeyPair keys = newKeys();
        X509Certificate made = certify(subject, hosts, keys);
        CertificateFiles files = new CertificateFiles(
                folder.resolve(name + ".pem"), folder.resolve(name + ".key"), folder.resolve(name + "-zookeeper.pem"));
        JcaPKCS8Generator secret = new JcaPKCS8Generator(keys.getPrivate(), null);
        if (Holder.callsZooKeeper(subject.toString())) {
            writeSecret(files.both(), made, secret);
        }
        writeSecret(files.key(), secret);
        write(files.certificate(), made);
        return files;
    }

    /** Returns the names of all certificates that the authority has made. */
    public List<String> names() {
        return trying(folder, () -> {
            try (var files = Files.list(folder)) {
                return files.map(file -> file.getFileName().toString())
                        .filter(file -> file.endsWith(".key") && !file.startsWith(".") && !file.equals(NAME + ".key"))
                        .map(file -> file.substring(0, file.length() - ".key".length()))
                        .sorted()
                        .toList();
            }
        });
    }

    private static boolean isAddress(String host) {
        return host.matches("[0-9.]+") || host.indexOf(':') >= 0;
    }

    private static JcaX509v3CertificateBuilder builder(X500Name issuer, X500Name subject, KeyPair keys, Duration life) {
        Instant now = Instant.now();
        return new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS),
                Date.from(now.minus(CLOCKS_DIFFER)),
                Date.from(now.plus(life)),
                subject,
                keys.getPublic());
    }

    private static X509Certificate signed(JcaX509v3CertificateBuilder builder, PrivateKey by)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(by)));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X509Certificate certificate(Path file) throws IOException, GeneralSecurityException {
        return new JcaX509CertificateConverter().getCertificate(read(file, X509CertificateHolder.class));
    }

    private static PrivateKey key(Path file) throws IOException {
        return new JcaPEMKeyConverter().getPrivateKey(read(file, PrivateKeyInfo.class));
    }

    private static <T> T read(Path file, Class<T> type) throws IOException {
        try (Reader text = Files.newBufferedReader(file);
                PEMParser parser = new PEMParser(text)) {
            Object found = parser.readObject();
            if (!type.isInstance(found)) {
                throw new IOException(file + " is not a PEM file of the expected type");
            }
            return type.cast(found);
        }
    }

    private static void write(Path file, Object... parts) throws IOException {
        replace(file, Files.createTempFile(file.toAbsolutePath().getParent(), ".new", ".pem"), "rw-r--r--", parts);
    }

    private static void writeSecret(Path file, Object... parts) throws IOException {
        replace(file, Files.createTempFile(file.toAbsolutePath().getParent(), ".new", ".key"), "rw-------", parts);
    }

    private static void replace(Path file, Path fresh, String rights, Object... parts) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object part : parts) {
                writer.writeObject(part);
            }
        }
        try {
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(rights));
            Files.writeString(fresh, text.toString());
            DurableFile.commit(fresh, file);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    private static <T> T trying(Path folder, Making<T> making) {
        try {
            return making.run();
        } catch (IOException e) {
            throw failed(folder, e);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("Java cannot sign certificates", e);
        }
    }

    private static MorphogenException failed(Path folder, IOException e) {
        return FailureReason.STORAGE_FAILED
                .because("The CA in " + folder + " cannot be used: " + e.getMessage() + ".")
                .causedBy(e);
    }
}
