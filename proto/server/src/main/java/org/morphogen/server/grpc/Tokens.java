package org.morphogen.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.server.fairness.Peer;
import org.morphogen.settings.TextFile;
import org.morphogen.transport.BearerToken;
import org.morphogen.transport.Permission;
import org.morphogen.transport.ReloadingFiles;

/**
 * The clients that may ask, each with a token of its own. What a server divides among callers, it then divides among these, from
 * wherever they call. The file is read again when it changes. Thread-safe.
 */
public final class Tokens implements ServerInterceptor {
    private static final int MAX_MEBIBYTES = 32;
    private static final int LEAST_CHARACTERS = 16;
    private static final Pattern LINE = Pattern.compile("(\\S+)\\s+(\\S{" + LEAST_CHARACTERS + ",})");

    /** The names by the hash of the token, so that the time of a search tells nothing of the tokens that there are. */
    private final ReloadingFiles<Map<String, String>> holders;

    /** Reads the file; fails with SETTINGS_INVALID if a line is not a name and a token. */
    public Tokens(Path file) {
        this.holders = new ReloadingFiles<>(List.of(file), () -> read(file));
    }

    private static Map<String, String> read(Path file) {
        Map<String, String> holders = new HashMap<>();
        try {
            List<String> lines = TextFile.read(file, MAX_MEBIBYTES).lines().toList();
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i).strip();
                if (line.isEmpty() || line.startsWith("#")) {
                    continue;
                }
                Matcher parts = LINE.matcher(line);
                if (!parts.matches()) {
                    throw FailureReason.SETTINGS_INVALID.because("clients.tokens: line " + (i + 1) + " of " + file
                            + " is not a name and a token of at least " + LEAST_CHARACTERS + " characters.");
                }
                holders.put(hash(parts.group(2)), parts.group(1));
            }
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "clients.tokens: " + file + " cannot be read: " + e.getMessage() + ".");
        }
        return Map.copyOf(holders);
    }

    private static String hash(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String hash = hash(BearerToken.of(headers).orElse(""));
        Permission.require(() -> holderOf(hash));
        return Contexts.interceptCall(
                Peer.current().withToken(holderOf(hash)).in(Context.current()), call, headers, next);
    }

    private String holderOf(String hash) {
        String holder = holders.get().get(hash);
        if (holder == null) {
            throw FailureReason.NOT_ALLOWED.because(
                    "This party requires a valid token. Ask its operator for one, and set tls.token.");
        }
        return holder;
    }
}
