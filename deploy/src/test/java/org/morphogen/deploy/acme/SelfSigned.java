package org.morphogen.deploy.acme;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate for an IP address that is its own CA. */
record SelfSigned(X509Certificate certificate, KeyPair keys) {
    static SelfSigned make(String address, Instant start, Duration lifetime) throws Exception {
        KeyPair keys = AcmeKeys.generate();
        X500Name self = new X500Name("CN=" + address);
        X509CertificateHolder signed = new JcaX509v3CertificateBuilder(
                        self, BigInteger.TEN, Date.from(start), Date.from(start.plus(lifetime)), self, keys.getPublic())
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.iPAddress, address)))
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
        return new SelfSigned(new JcaX509CertificateConverter().getCertificate(signed), keys);
    }

    void write(Path file) throws IOException {
        try (JcaPEMWriter pem = new JcaPEMWriter(Files.newBufferedWriter(file))) {
            pem.writeObject(certificate);
            pem.writeObject(new JcaPKCS8Generator(keys.getPrivate(), null));
        }
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
}
