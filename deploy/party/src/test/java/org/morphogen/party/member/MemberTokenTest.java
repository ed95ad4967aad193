package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.MorphogenException;

class MemberTokenTest {

    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    private final MemberToken token = MemberToken.make(Rosters.of(2), Rosters.machine(1), NOW);

    @TempDir
    private Path folder;

    @Test
    void survivesEditorsAndMail() throws IOException {
        String text = token.text();
        for (byte[] saved : List.of(
                (text + "\r\n").getBytes(StandardCharsets.UTF_16),
                ("\ufeff# for pir2\n\u201c" + text + "\u201d\u00a0\n\n").getBytes(StandardCharsets.UTF_8),
                text.replaceAll(".{72}", "  $0\r\n").getBytes(StandardCharsets.UTF_8))) {
            assertThat(MemberToken.read(Files.write(folder.resolve("token"), saved))
                            .record())
                    .isEqualTo(token.record());
        }
    }

    @Test
    void everyCutIsNamedWithoutQuotingTheToken() throws IOException {
        String text = token.text();
        for (int length = JoinToken.MEMBER_PREFIX.length(); length < text.length(); length++) {
            Path file = Files.writeString(folder.resolve("token"), text.substring(0, length));
            assertThatThrownBy(() -> MemberToken.read(file))
                    .hasMessageContaining("is cut off")
                    .hasMessageNotContaining(JoinToken.MEMBER_PREFIX);
        }
    }

    @Test
    void eachKindOfTokenIsRefusedInTheOthersPlace() throws IOException {
        Path member = Files.writeString(folder.resolve("member"), token.text());
        Path join = Files.writeString(folder.resolve("join"), "ab".repeat(32));

        assertThatThrownBy(() -> MemberToken.read(join)).hasMessageContaining("has no member token");
        assertThatThrownBy(() -> JoinToken.refuseMemberToken("--token-file", member))
                .hasMessageContaining("never reach the other party");
        assertThatThrownBy(() -> JoinToken.check(member)).isInstanceOf(MorphogenException.class);
    }

    @Test
    void isValidForADayOrUntilARemoval() {
        Roster roster = token.addTo(Rosters.of(2));
        ByteString secret = token.record().getSecret();

        MemberToken.require(roster, secret, NOW.plus(MemberToken.LIFE).minusSeconds(1));
        assertThatThrownBy(() -> MemberToken.require(roster, secret, NOW.plus(MemberToken.LIFE)))
                .hasMessageContaining("expired");
        assertThatThrownBy(() -> MemberToken.require(roster.without(Rosters.machine(2)), secret, NOW))
                .hasMessageContaining("does not know");
        assertThatThrownBy(() ->
                        MemberToken.require(roster, roster.record().getTokens(0).getSecretSha256(), NOW))
                .hasMessageContaining("does not know");
    }
}
