package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.MemberTokenRecord;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PemFiles;

/** Opens the folders of an earlier release's three members. {@code EarlierReleaseMembersIT} records and runs them. */
class EarlierReleaseTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = "0.8.0")
    void eachMemberKeepsItsRosterCertificateAndEnsemble(String release) throws IOException {
        try (InputStream archive =
                Files.newInputStream(Path.of("../src/test/resources/releases", release + "-members.zip"))) {
            FolderArchive.read(archive, folder);
        }
        MemberTokenRecord token =
                MemberToken.read(folder.resolve("member-1/member-token")).record();

        for (int number = 1; number <= 3; number++) {
            Path root = folder.resolve("member-" + number);
            MemberFolder files = new MemberFolder(root.resolve("member"));
            Roster roster = files.read();
            Member self = MemberEntry.of(files);

            assertThat(self.getNumber()).isEqualTo(number);
            assertThat(roster.name()).isEqualTo("127.0.0.1:7400,127.0.0.1:7500,127.0.0.1:7600");
            assertThat(roster.voters()).hasSize(3);
            assertThat(roster.replicas()).isEqualTo(2);
            assertThat(roster.record().getPublished()).isTrue();
            assertThat(RosterStore.token(root.resolve("join-token")))
                    .contains(roster.record().getJoinToken());
            assertThatCode(() -> MemberToken.require(roster, token.getSecret(), Instant.ofEpochSecond(token.getMade())))
                    .doesNotThrowAnyException();
            requireSameCertificates(files, roster, self);
            requireSameEnsemble(root.resolve("zookeeper"), files, roster, self);

            Files.delete(files.root().resolve("roster"));
            assertThat(files.read().record()).as("the roster's copy").isEqualTo(roster.record());
        }
    }

    /** A member replaces files that it cannot read, so that it starts would not show that. */
    private static void requireSameCertificates(MemberFolder files, Roster roster, Member self) throws IOException {
        String identity = Files.readString(files.identity());
        String bundle = Files.readString(files.bundle());
        X509Certificate own = PemFiles.certificates("", files.identity()).getFirst();

        files.renewIfDue(self, own.getNotBefore().toInstant());
        files.writeBundle(roster);

        assertThat(files.identity()).hasContent(identity);
        assertThat(files.bundle()).hasContent(bundle);
    }

    private static void requireSameEnsemble(Path data, MemberFolder files, Roster roster, Member self)
            throws IOException {
        EnsembleFolder ensemble = new EnsembleFolder(data);
        EnsembleSurvey survey = new EnsembleSurvey(
                roster,
                self,
                ensemble.facts(false),
                false,
                Map.of(self.getNumber() % 3 + 1, Greeting.getDefaultInstance()));
        EnsemblePolicy policy = EnsemblePolicy.beforeStart(roster).start(survey);
        assertThat(EnsemblePolicy.foundsAtStart(survey)).isFalse();
        assertThat(policy.mode()).isEqualTo(EnsemblePolicy.Mode.CONNECTED);
        ensemble.prepare(survey, policy, files, new Endpoint("127.0.0.1", 1), "password");

        Properties settings = new Properties();
        try (InputStream in = Files.newInputStream(data.resolve("zoo.cfg"))) {
            settings.load(in);
        }
        String layout = Files.readString(Path.of(settings.getProperty("dynamicConfigFile")));
        assertThat(EnsembleLayout.parse(layout).voters()).containsExactlyInAnyOrder(1, 2, 3);
    }
}
