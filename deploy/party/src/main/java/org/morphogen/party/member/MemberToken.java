package org.morphogen.party.member;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.IssuedToken;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.MemberTokenRecord;

/** The secret with which a machine enrols, together with the address and the CA of the member that takes it. */
public final class MemberToken {

    static final Duration LIFE = Duration.ofDays(1);

    private static final String OPTION = "--member-token-file";
    private static final int SECRET_BYTES = 32;
    private static final int MAX_TOKENS = 16;
    private static final Pattern FORM =
            Pattern.compile(Pattern.quote(JoinToken.MEMBER_PREFIX) + "([\\w-]+)\\.([0-9a-f]{8})");

    private final MemberTokenRecord record;

    private MemberToken(MemberTokenRecord record) {
        this.record = record;
    }

    static MemberToken make(Roster roster, Member issuer, Instant now) {
        return new MemberToken(MemberTokenRecord.newBuilder()
                .addAllNames(roster.members().stream().map(Member::getName).toList())
                .setEndpoint(MemberPort.SUPERVISOR.of(issuer).toString())
                .setCa(issuer.getCa())
                .setSecret(ByteString.copyFrom(newSecret()))
                .setMade(now.getEpochSecond())
                .setExpires(now.plus(LIFE).getEpochSecond())
                .build());
    }

    static byte[] newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return secret;
    }

    /** Accepts a token that mail has broken into lines. Fails with SETTINGS_INVALID, and never quotes the file. */
    public static MemberToken read(Path file) {
        String text = String.join("", JoinToken.lines(OPTION, file)).replace(" ", "");
        if (!text.contains(JoinToken.MEMBER_PREFIX)) {
            throw FailureReason.SETTINGS_INVALID
                    .because(OPTION + ": " + file + (text.isEmpty() ? " is empty." : " has no member token."))
                    .advising(
                            "Make one with 'morphogen admin token' on a member. A join token is for the other party, and adds no machine.");
        }
        Matcher parts = FORM.matcher(text);
        try {
            if (parts.matches() && checksum(parts.group(1)).equals(parts.group(2))) {
                return new MemberToken(
                        MemberTokenRecord.parseFrom(Base64.getUrlDecoder().decode(parts.group(1))));
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
            // The same message fits.
        }
        throw FailureReason.SETTINGS_INVALID
                .because(OPTION + ": the token in " + file + " is cut off, altered, or not alone there.")
                .advising("Copy the whole file again.");
    }

    String text() {
        String content = Base64.getUrlEncoder().withoutPadding().encodeToString(record.toByteArray());
        return JoinToken.MEMBER_PREFIX + content + "." + checksum(content);
    }

    private static String checksum(String content) {
        return Hashing.crc32c().hashString(content, StandardCharsets.US_ASCII).toString();
    }

    MemberTokenRecord record() {
        return record;
    }

    /** Returns the roster in which this token is valid. The oldest of too many tokens becomes void. */
    Roster addTo(Roster roster) {
        List<IssuedToken> issued = roster.record().getTokensList();
        return roster.edit(next -> next.clearTokens()
                .addAllTokens(issued.subList(Math.max(0, issued.size() - MAX_TOKENS + 1), issued.size()))
                .addTokens(IssuedToken.newBuilder()
                        .setSecretSha256(sha256(record.getSecret()))
                        .setExpires(record.getExpires())));
    }

    /** Fails with NOT_ALLOWED unless the secret is that of a valid token. */
    static void require(Roster roster, ByteString secret, Instant now) {
        ByteString digest = sha256(secret);
        IssuedToken issued = roster.record().getTokensList().stream()
                .filter(token -> token.getSecretSha256().equals(digest))
                .findFirst()
                .orElseThrow(
                        () -> FailureReason.NOT_ALLOWED.because(
                                "The party does not know this member token. Removing a machine voids all tokens, and so does 'admin token --void'."));
        if (issued.getExpires() <= now.getEpochSecond()) {
            throw FailureReason.NOT_ALLOWED.because(
                    "The member token expired at " + Instant.ofEpochSecond(issued.getExpires()) + ".");
        }
    }

    static ByteString sha256(ByteString bytes) {
        return ByteString.copyFrom(
                Hashing.sha256().hashBytes(bytes.toByteArray()).asBytes());
    }
}
