package org.morphogen.party.acme;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.jose4j.lang.JoseException;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.transport.PemFiles;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one domain at one authority. Each such pair has a folder, so a trial of another loses nothing. Files are
 * private to their owner and replaced atomically. A damaged file is set aside and counts as missing; one that cannot be
 * read or written is a STORAGE_FAILED. Not thread-safe.
 */
final class AcmeFolder {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeFolder.class);
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final String domain;
    private final Path accountFile;
    private final Path certificateFile;
    private final Path ordersFile;
    private final Path nextKeyFile;

    private interface Parser<T> {
        T parse(String text) throws IOException, GeneralSecurityException, JoseException;
    }

    AcmeFolder(AcmeSettings settings) {
        URI directory = settings.directory();
        String hash = HexFormat.of().formatHex(AcmeUtils.sha256hash(directory.toString()), 0, 4);
        Path authority = settings.folder().resolve(directory.getHost() + "-" + hash);
        domain = settings.domain();
        accountFile = authority.resolve("account-key.json");
        certificateFile = authority.resolve(domain, "certificate.pem");
        ordersFile = authority.resolve(domain, "orders.json");
        nextKeyFile = authority.resolve(domain, "next-key.json");
    }

    Path accountFile() {
        return accountFile;
    }

    Path certificateFile() {
        return certificateFile;
    }

    Path ordersFile() {
        return ordersFile;
    }

    /** Returns the account's key, which is stored before the authority sees it. */
    KeyPair accountKey() {
        return read(accountFile, AcmeKeys::decode).orElseGet(() -> newKey(accountFile));
    }

    /** Returns the key of the order that was finalized last. */
    Optional<KeyPair> nextKey() {
        return read(nextKeyFile, AcmeKeys::decode);
    }

    KeyPair newNextKey() {
        return newKey(nextKeyFile);
    }

    private static KeyPair newKey(Path file) {
        KeyPair keys = AcmeKeys.generate();
        write(file, AcmeKeys.encode(keys));
        return keys;
    }

    OrderHistory orders() {
        return read(ordersFile, text -> JSON.readValue(text, OrderHistory.class))
                .orElse(OrderHistory.NONE);
    }

    void storeOrders(OrderHistory orders) {
        write(ordersFile, JSON.valueToTree(orders).toString());
    }

    /** Returns the stored certificate, which may have expired. */
    Optional<X509Certificate> certificate() {
        return read(certificateFile, _ -> {
            List<X509Certificate> chain = PemFiles.certificates("", certificateFile);
            var _ = PemFiles.privateKey("", certificateFile, Optional.empty(), certificateFile, chain.getFirst());
            check(chain);
            return chain.getFirst();
        });
    }

    /** Replaces the certificate, unless the chain is not for this domain and key. */
    void storeCertificate(List<X509Certificate> chain, KeyPair keys) throws GeneralSecurityException {
        check(chain);
        if (!chain.getFirst().getPublicKey().equals(keys.getPublic())) {
            throw new GeneralSecurityException("the certificate is for another key");
        }
        StringWriter text = new StringWriter();
        try {
            try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
                for (X509Certificate certificate : chain) {
                    pem.writeObject(certificate);
                }
                // The key comes last, so that a file that is cut after a certificate does not look whole.
                pem.writeObject(new JcaPKCS8Generator(keys.getPrivate(), null));
            }
            write(certificateFile, text.toString());
            DurableFile.delete(nextKeyFile);
        } catch (IOException e) {
            throw failed(certificateFile, e);
        }
    }

    private void check(List<X509Certificate> chain) throws GeneralSecurityException {
        Collection<List<?>> names = chain.getFirst().getSubjectAlternativeNames();
        if (names == null || names.stream().noneMatch(name -> domain.equals(name.get(1)))) {
            throw new GeneralSecurityException("the certificate is for another name");
        }
        if (chain.size() > 1) {
            chain.getFirst().verify(chain.get(1).getPublicKey());
        }
    }

    private static <T> Optional<T> read(Path file, Parser<T> parser) {
        try {
            return parse(file, new String(Files.readAllBytes(file), StandardCharsets.UTF_8), parser);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    private static <T> Optional<T> parse(Path file, String text, Parser<T> parser) throws IOException {
        try {
            return Optional.of(parser.parse(text));
        } catch (IOException | GeneralSecurityException | JoseException | RuntimeException e) {
            Path aside = file.resolveSibling(file.getFileName() + ".damaged");
            DurableFile.move(file, aside);
            // The exception may quote a key.
            LOG.warn("{} is damaged, and will be replaced. It is kept as {}", file, aside.getFileName());
            return Optional.empty();
        }
    }

    private static void write(Path file, String text) {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            DurableFile.createFolders(Objects.requireNonNull(file.getParent()));
            Files.deleteIfExists(temporary);
            Files.createFile(
                    temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(temporary, text);
            DurableFile.commit(temporary, file);
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    private static MorphogenException failed(Path file, IOException e) {
        String why = e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
        return FailureReason.STORAGE_FAILED
                .because(file + " cannot be used: " + why + ".")
                .causedBy(e);
    }
}
