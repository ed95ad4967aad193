package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** The files of a certificate that has only some days left. {@code morphogen certificates} makes none of that kind. */
record EndingCertificate(Path certificate, Path key) {
    static EndingCertificate make(Path folder, Duration left) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair keys = generator.generateKeyPair();
        X500Name self = new X500Name("CN=127.0.0.1");
        Instant now = Instant.now();
        Instant issued = now.minus(Duration.ofDays(365));
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                self, BigInteger.ONE, Date.from(issued), Date.from(now.plus(left)), self, keys.getPublic());
        EndingCertificate files = new EndingCertificate(folder.resolve("ending.pem"), folder.resolve("ending.key"));
        write(
                files.certificate(),
                builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
        write(files.key(), new JcaPKCS8Generator(keys.getPrivate(), null));
        return files;
    }

    private static void write(Path file, Object part) throws IOException {
        try (JcaPEMWriter writer = new JcaPEMWriter(Files.newBufferedWriter(file))) {
            writer.writeObject(part);
        }
    }
}
