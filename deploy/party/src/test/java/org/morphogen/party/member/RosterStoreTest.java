package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.fixture.Damage;

class RosterStoreTest {

    private static final String NEW_TOKEN = "fedcba9876543210";

    @TempDir
    private Path folder;

    private MemberFiles files;
    private RosterStore store;

    @BeforeEach
    void enrol() throws IOException {
        files = new MemberFiles(
                new MemberFolder(folder), folder, folder.resolve("join-token"), folder.resolve("other"));
        RosterStore.create(files, Rosters.of(2));
        store = new RosterStore(files);
    }

    @Test
    void aTokenThatTheOperatorReplacesIsShared() throws IOException {
        Files.writeString(files.joinToken(), NEW_TOKEN);

        assertThat(store.replacedTokens().apply(store.current()).record().getJoinToken())
                .isEqualTo(NEW_TOKEN);
    }

    @Test
    void aFailedWriteDoesNotBringAnOldTokenBack() throws IOException {
        Path obstacle = Files.createDirectories(folder.resolve("join-token.tmp/x"));
        Roster rotated = Rosters.of(2).edit(next -> next.setVersion(1).setJoinToken(NEW_TOKEN));

        assertThatThrownBy(() -> store.adopt(rotated)).isInstanceOf(IOException.class);
        assertThat(store.replacedTokens().apply(store.current()).record()).isEqualTo(rotated.record());

        Files.delete(obstacle);
        store.adopt(store.current());
        assertThat(files.joinToken()).hasContent(NEW_TOKEN);
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedRosterIsReadFromItsCopy(Damage damage) throws IOException {
        damage.to(folder.resolve("roster"));

        assertThat(new RosterStore(files).current().record())
                .isEqualTo(Rosters.of(2).record());
    }
}
