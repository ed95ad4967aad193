package org.morphogen.coordinator.upkeep.join;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.settings.TextFile;
import org.morphogen.transport.Permission;
import org.morphogen.transport.ReloadingFiles;

/** The secret that permits a join. It has a header of its own, so no other service ever accepts it. */
public final class JoinToken {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("morphogen-join-token", Metadata.ASCII_STRING_MARSHALLER);
    /** How a member token begins. No release accepts its last character in a join token, so none sends it to the other party. */
    public static final String MEMBER_PREFIX = "morphogen-member@";

    private static final String SETTING = "joinToken";
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/=:-]{16,256}");

    /** What mail, chat and a shell's echo leave around a token: quotes, spaces and invisible characters. */
    private static final Pattern PADDING = Pattern.compile("[\\p{Z}\\p{C}\\p{Pi}\\p{Pf}\"'`]");

    private JoinToken() {}

    /** Fails with SETTINGS_INVALID unless a coordinator can use this file. */
    public static void check(Path file) {
        var _ = read(SETTING, file);
    }

    /** Whether a coordinator can use this file. */
    public static boolean isUsable(Path file) {
        try {
            check(file);
            return true;
        } catch (MorphogenException _) {
            return false;
        }
    }

    /** Returns the lines of a token's file, without padding and comments. Fails with SETTINGS_INVALID. */
    public static List<String> lines(String setting, Path file) {
        try {
            return TextFile.read(file, 1)
                    .lines()
                    .map(line -> PADDING.matcher(line).replaceAll(" ").strip())
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            String why = e instanceof AccessDeniedException ? "this user may not read it" : e.getMessage();
            throw FailureReason.SETTINGS_INVALID
                    .because(setting + ": " + file + " cannot be read: " + why + ".")
                    .causedBy(e);
        }
    }

    /** Names this mistake, which {@link #read} would only call an invalid token. */
    public static void refuseMemberToken(String option, Path file) {
        try {
            if (TextFile.read(file, 1).contains(MEMBER_PREFIX)) {
                throw FailureReason.SETTINGS_INVALID
                        .because(option + ": " + file + " has a member token, which must never reach the other party.")
                        .advising(
                                "Use it with --member-token-file. This option takes the other party's join-token file.");
            }
        } catch (IOException _) {
            // Whoever needs the token reports that.
        }
    }

    /** Returns the file's only token. No failure quotes the file's content. */
    public static String read(String setting, Path file) {
        List<String> lines = lines(setting, file);
        if (lines.size() != 1 || !TOKEN.matcher(lines.getFirst()).matches()) {
            throw FailureReason.SETTINGS_INVALID
                    .because(setting + ": " + file
                            + (lines.isEmpty() ? " is empty." : " does not contain exactly one valid token."))
                    .advising("Save the join token alone, as one line of plain text in UTF-8. It has 16 to 256"
                            + " letters, digits or characters of ._~+/=:-");
        }
        return lines.getFirst();
    }

    /** Returns where a coordinator keeps the token that the other party has handed over. */
    public static Path receivedIn(Path snapshots) {
        return snapshots.resolve(".other-join-token");
    }

    /** Returns the usable files with the other party's token: the one that it has handed over, and the one that the operator names. */
    public static List<Path> ofOtherParty(Path snapshots, Optional<Path> named) {
        return Stream.concat(Stream.of(receivedIn(snapshots)), named.stream())
                .filter(JoinToken::isUsable)
                .toList();
    }

    /** Fails with REQUEST_INVALID unless a caller has sent a token. */
    static String requireValid(String token) {
        if (!TOKEN.matcher(token).matches()) {
            throw FailureReason.REQUEST_INVALID.because("join_token: is not a valid token.");
        }
        return token;
    }

    /** Stores a token in a file that only this user can read. */
    static synchronized void store(String token, Path file) {
        try {
            DurableFile.writePrivate(file, token + "\n");
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("The party cannot store the token.")
                    .causedBy(e);
        }
    }

    static Metadata header(String token) {
        Metadata headers = new Metadata();
        headers.put(HEADER, token);
        return headers;
    }

    /** Returns the service, which then refuses calls without the token. The file is read again when it changes. */
    static BindableService guarding(BindableService service, Path file) {
        ReloadingFiles<String> token = new ReloadingFiles<>(List.of(file), () -> read(SETTING, file));
        ServerInterceptor check = new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                String sent = Objects.requireNonNullElse(headers.get(HEADER), "");
                Permission.require(() -> {
                    if (!MessageDigest.isEqual(
                            sent.getBytes(StandardCharsets.UTF_8), token.get().getBytes(StandardCharsets.UTF_8))) {
                        throw FailureReason.NOT_ALLOWED.because("This is not the party's join token.");
                    }
                });
                return next.startCall(call, headers);
            }
        };
        return () -> ServerInterceptors.intercept(service, check);
    }
}
