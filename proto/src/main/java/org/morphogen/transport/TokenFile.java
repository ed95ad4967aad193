package org.morphogen.transport;

import io.grpc.ClientInterceptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.morphogen.failure.FailureReason;
import org.morphogen.settings.TextFile;

/** A file with one secret, which is read again when it changes. Thread-safe. */
public final class TokenFile {
    private static final int LEAST_CHARACTERS = 16;

    /** A process has as many as its settings name, and opens many channels with each. */
    private static final Map<Path, TokenFile> OF_PLAIN_TEXT = new ConcurrentHashMap<>();

    private final ReloadingFiles<String> token;

    /** Fails like {@link #read}. */
    TokenFile(String setting, Path file) {
        this.token = new ReloadingFiles<>(List.of(file), () -> read(setting, file));
    }

    /** Returns the file that {@code tls.tokenFile} names; fails like {@link #read}. */
    public static TokenFile ofPlainText(Path file) {
        return OF_PLAIN_TEXT.computeIfAbsent(file, path -> new TokenFile("tls.tokenFile", path));
    }

    /** Returns the secret; fails with SETTINGS_INVALID, and never quotes the file. */
    public static String read(String setting, Path file) {
        try {
            String token = TextFile.read(file, 1).strip();
            if (token.length() >= LEAST_CHARACTERS) {
                return token;
            }
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID.because(
                    setting + ": " + file + " cannot be read: " + e.getMessage() + ".");
        }
        throw FailureReason.SETTINGS_INVALID.because(
                setting + ": " + file + " has no token of at least " + LEAST_CHARACTERS + " characters.");
    }

    /** Compares in a time that tells nothing of the secret. */
    public boolean matches(String sent) {
        return MessageDigest.isEqual(
                sent.getBytes(StandardCharsets.UTF_8), token.get().getBytes(StandardCharsets.UTF_8));
    }

    ClientInterceptor sending() {
        return BearerToken.sending(token::get);
    }
}
