package org.morphogen.transport;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** Reads certificates and keys in PEM form. All methods fail with SETTINGS_INVALID, and name the setting and the file. */
public final class PemFiles {
    private static final String BASE64 = "([A-Za-z0-9+/=\\s\\h]+)";
    private static final Pattern KEY = Pattern.compile(
            "-----BEGIN (ENCRYPTED |RSA |EC |)PRIVATE KEY-----" + BASE64 + "-----END \\1PRIVATE KEY-----");
    /** Also matches the first line of a broken certificate, which must not be skipped. */
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----(?:" + BASE64 + "-----END CERTIFICATE-----)?");
    /** An operator may withdraw trust from a certificate by commenting it out. */
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\h*[#;].*");

    private static final byte[] PROBE = "morphogen".getBytes(StandardCharsets.UTF_8);

    private PemFiles() {}

    /** Returns the certificates of a file, at least one. */
    public static List<X509Certificate> certificates(String setting, Path file) {
        byte[] bytes = read(setting, file);
        String text = COMMENT.matcher(text(bytes)).replaceAll("");
        if (text.contains("PRIVATE KEY") && !text.contains("BEGIN CERTIFICATE")) {
            throw unusable(setting, file, "contains a private key instead of a certificate");
        }
        try {
            List<X509Certificate> certificates = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(
                            CERTIFICATE.matcher(text).find() ? certificatesIn(setting, file, text) : bytes))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            if (!certificates.isEmpty()) {
                return certificates;
            }
        } catch (GeneralSecurityException e) {
            throw unusable(setting, file, "has no certificate in PEM form, or a corrupt one: " + e.getMessage());
        }
        throw unusable(setting, file, "has no certificate in PEM form");
    }

    /** Returns the DER of a text's certificates, without what stands between them, such as a key. */
    private static byte[] certificatesIn(String setting, Path file, String text) {
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        for (MatchResult block : CERTIFICATE.matcher(text).results().toList()) {
            if (block.group(1) == null) {
                throw damaged(setting, file);
            }
            der.writeBytes(decode(setting, file, block.group(1)));
        }
        return der.toByteArray();
    }

    private static byte[] decode(String setting, Path file, String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw damaged(setting, file);
        }
    }

    private static MorphogenException damaged(String setting, Path file) {
        return unusable(setting, file, "is truncated or corrupt after a BEGIN line. Copy it again");
    }

    /** Decodes UTF-8, or the UTF-16 that PowerShell writes. Comments may be in any encoding, so nothing is refused. */
    static String text(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        boolean isUtf16 = mark == 0xFEFF || mark == 0xFFFE;
        return new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .replaceFirst("^\\x{FEFF}", "");
    }

    /**
     * Returns the private key of a certificate. Without this check, every handshake would fail without naming a file.
     *
     * @param passphraseFile opens the key if it is encrypted
     */
    public static PrivateKey privateKey(
            String setting,
            Path file,
            Optional<Path> passphraseFile,
            Path certificateFile,
            X509Certificate certificate) {
        String text = text(read(setting, file));
        Matcher pem = KEY.matcher(text);
        if (!pem.find()) {
            throw unusable(
                    setting,
                    file,
                    text.contains("DEK-Info:")
                            ? "uses OpenSSL's legacy encryption. To re-encrypt it:"
                                    + " openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out " + file.getFileName()
                            : "has no complete private key in PEM form (PKCS#8, PKCS#1 or SEC 1). To convert"
                                    + " another key:"
                                    + " openssl pkcs8 -topk8 -nocrypt -in OLD -out " + file.getFileName());
        }
        byte[] encoded = decode(setting, file, pem.group(2));
        PublicKey publicKey = certificate.getPublicKey();
        PKCS8EncodedKeySpec plain = switch (pem.group(1)) {
            case "" -> new PKCS8EncodedKeySpec(encoded);
            case "ENCRYPTED " -> EncryptedKey.open(setting, file, encoded, passphraseFile);
            default -> TraditionalKey.wrap(encoded, publicKey);
        };
        try {
            PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(plain);
            if (signs(key, publicKey)) {
                return key;
            }
        } catch (GeneralSecurityException e) {
            // The exception may quote the key.
            throw unusable(setting, file, "is corrupt, or not the key of " + certificateFile);
        }
        throw unusable(setting, file, "is not the key of " + certificateFile);
    }

    private static boolean signs(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (publicKey.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> publicKey.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(PROBE);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(PROBE);
        return signature.verify(signed);
    }

    /** Fails with one message for all files that cannot be read, so that nobody has to look for them one by one. */
    public static void requireReadable(String prefix, TlsSettings tls) {
        Map<String, Optional<Path>> files = new LinkedHashMap<>();
        files.put("certificate", tls.certificate());
        files.put("privateKey", tls.privateKey());
        files.put("passphraseFile", tls.passphraseFile());
        files.put("trusted", tls.trusted());
        files.put("members", tls.members());
        List<String> missing = new ArrayList<>();
        files.forEach((setting, file) -> file.ifPresent(path -> {
            try {
                read(prefix + setting, path);
            } catch (MorphogenException e) {
                missing.add(String.valueOf(e.getMessage()));
            }
        }));
        if (!missing.isEmpty()) {
            throw FailureReason.SETTINGS_INVALID.because(String.join(" ", missing));
        }
    }

    static byte[] read(String setting, Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw unusable(
                    setting,
                    file,
                    e instanceof AccessDeniedException
                            ? "belongs to another user; this process's user must be able to read it"
                            : "cannot be read: " + (Files.exists(file) ? e.getMessage() : "no such file"));
        }
    }

    private static MorphogenException unusable(String setting, Path file, String why) {
        return FailureReason.SETTINGS_INVALID.because(setting + ": " + file + " " + why + ".");
    }
}
