package org.morphogen.transport;

import java.net.Socket;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * With what this process shows who it is: a certificate and its key, read again when the files change. New connections use
 * the new ones. Thread-safe.
 */
public final class Identity extends X509ExtendedKeyManager {
    /** A handshake asks for alias, chain and key one by one, so the pair before the current one is kept too. */
    private final List<Pair> recent = new CopyOnWriteArrayList<>();

    private final ReloadingFiles<Pair> files;

    private record Pair(String alias, List<X509Certificate> chain, PrivateKey key) {
        @Override
        public String toString() {
            return "Pair[hidden]";
        }
    }

    /**
     * Reads the files; fails with SETTINGS_INVALID if they make no identity.
     *
     * @param setting the settings' name up to {@code certificate} and {@code privateKey}, such as {@code tls.}
     * @param passphraseFile opens the key if it is encrypted
     * @param whenChanged runs when the process has got another identity
     */
    Identity(String setting, Path certificate, Path privateKey, Optional<Path> passphraseFile, Runnable whenChanged) {
        this.files = new ReloadingFiles<>(
                Stream.concat(Stream.of(certificate, privateKey), passphraseFile.stream())
                        .toList(),
                () -> {
                    List<X509Certificate> chain = PemFiles.certificates(setting + "certificate", certificate);
                    Pair pair = new Pair(
                            UUID.randomUUID().toString(),
                            chain,
                            PemFiles.privateKey(
                                    setting + "privateKey", privateKey, passphraseFile, certificate, chain.getFirst()));
                    KeyFileCheck.check(privateKey);
                    Expiry.report(setting + "certificate", certificate, chain);
                    remember(pair);
                    return pair;
                },
                whenChanged);
    }

    private void remember(Pair pair) {
        recent.add(pair);
        if (recent.size() > 2) {
            recent.removeFirst();
        }
    }

    private Pair pair(String alias) {
        return recent.stream()
                .filter(pair -> pair.alias().equals(alias))
                .findFirst()
                .orElseGet(files::get);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return pair(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return pair(alias).key();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {files.get().alias()};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {files.get().alias()};
    }

    /** Sends no certificate to a server that names the authorities it knows, and not the one of this certificate. */
    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
        boolean known = issuers == null
                || issuers.length == 0
                || files.get().chain().stream()
                        .anyMatch(certificate -> Arrays.asList(issuers).contains(certificate.getIssuerX500Principal()));
        return known ? files.get().alias() : null;
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
        return files.get().alias();
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
        return files.get().alias();
    }

    @Override
    public String chooseServerAlias(String keyType, Principal @Nullable [] issuers, Socket socket) {
        return files.get().alias();
    }
}
