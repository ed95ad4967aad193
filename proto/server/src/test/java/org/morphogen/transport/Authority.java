package org.morphogen.transport;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority for tests. */
public final class Authority {
    private static final AtomicLong SERIAL = new AtomicLong(1);

    private final Path folder;
    private final String name;
    private final KeyPair keys;
    private final X509Certificate certificate;

    /** Creates an authority that writes its files into the folder. */
    public Authority(Path folder, String name) throws GeneralSecurityException, IOException, OperatorCreationException {
        this.folder = folder;
        this.name = name;
        this.keys = newKeys();
        this.certificate = sign(name, keys, Optional.empty(), Instant.now().plus(1, ChronoUnit.DAYS));
        write(certificateFile(), certificate);
    }

    /** Returns the PEM file of the authority's own certificate. */
    public Path certificateFile() {
        return folder.resolve(name + ".pem");
    }

    /** Returns TLS settings for a coordinator at that address, which trusts and obeys this authority. */
    public TlsSettings issue(String process, String address)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        return issue(process, address, Instant.now().plus(1, ChronoUnit.DAYS));
    }

    /** Returns such settings with a certificate that is valid until {@code end}. */
    public TlsSettings issue(String process, String address, Instant end)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        return issue(process, "coordinator", address, end);
    }

    /** Returns such settings for whoever has a role; no role if it is empty. */
    public TlsSettings issue(String process, String role, String address, Instant end)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        KeyPair processKeys = newKeys();
        Path certificateFile = folder.resolve(process + ".pem");
        Path keyFile = folder.resolve(process + ".key");
        write(
                certificateFile,
                sign(process + (role.isEmpty() ? "" : ",OU=" + role), processKeys, Optional.of(address), end));
        write(keyFile, new JcaPKCS8Generator(processKeys.getPrivate(), null));
        Optional<Path> own = Optional.of(certificateFile());
        return new TlsSettings(Optional.of(certificateFile), Optional.of(keyFile), Optional.empty(), own, own, false);
    }

    private X509Certificate sign(String subject, KeyPair subjectKeys, Optional<String> address, Instant end)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                new X500Name("CN=" + name),
                BigInteger.valueOf(SERIAL.getAndIncrement()),
                Date.from(Instant.now().minus(2, ChronoUnit.DAYS)),
                Date.from(end),
                new X500Name("CN=" + subject),
                subjectKeys.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(address.isEmpty()));
        if (address.isPresent()) {
            builder.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    new GeneralNames(new GeneralName(
                            address.get().matches("[0-9.]+") ? GeneralName.iPAddress : GeneralName.dNSName,
                            address.get())));
        }
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static void write(Path file, Object pem) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(pem);
        }
        Files.writeString(file, text.toString());
    }
}
