package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.party.member.Rosters.machine;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.protocol.v1.Member;
import org.morphogen.transport.Endpoint;

class EnsembleFolderTest {

    @TempDir
    private Path data;

    @Test
    void aNewMemberStartsAsAnObserverEvenIfItIsToVote() throws IOException {
        assertThat(new EnsembleFolder(data).needsFounding(Rosters.of(3), machine(3)))
                .isFalse();
        assertThat(startLayout(Rosters.of(3), 3).votes()).isEqualTo(Map.of(1, true, 2, true, 3, false));
    }

    @Test
    void aServerStartsWithTheLastLayoutThatItHasAcceptedWhateverItsRosterSays() throws IOException {
        new EnsembleFolder(data).found(machine(1), 257);
        assertThat(startLayout(Rosters.of(3), 1).voters()).containsExactly(1);

        accept("10100100000007", Rosters.of(3));
        assertThat(startLayout(Rosters.of(1), 1).voters()).containsExactly(1, 2, 3);
    }

    @Test
    void aFoundingOutranksEveryEarlierLayoutAndEpoch() throws IOException {
        accept("10100100000007", Rosters.of(3));
        Files.writeString(
                Files.createDirectory(data.resolve("version-2")).resolve("currentEpoch"), Integer.toString(0x201_005));
        EnsembleFolder folder = new EnsembleFolder(data);

        assertThat(List.of(folder.nextEnsemble(machine(2), 0x101), folder.nextEnsemble(machine(3), 0x101)))
                .containsExactly(0x302, 0x303);
        folder.found(machine(2), 0x302);
        assertThat(startLayout(Rosters.of(3), 2).votes()).isEqualTo(Map.of(2, true));
    }

    @Test
    void aSoleVoterGivesWayToALaterEnsembleAndFinishesItsOwn() throws IOException {
        EnsembleFolder folder = new EnsembleFolder(data);
        folder.found(machine(1), 0x101);
        Roster another = Rosters.of(2).edit(next -> next.setEnsemble(0x202));

        assertThat(folder.needsFounding(Rosters.of(2).edit(next -> next.setEnsemble(0x201)), machine(1)))
                .isTrue();
        assertThat(folder.needsFounding(another, machine(1))).isFalse();
        assertThat(startLayout(another, 1).voters()).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"version-2/currentEpoch", "zoo.cfg.dynamic.10100000000000"})
    void onlyASoleVoterFoundsAnewAfterDamage(String file) throws IOException {
        EnsembleFolder folder = new EnsembleFolder(data);
        folder.found(machine(1), 257);
        assertThat(folder.needsFounding(Rosters.of(2), machine(1))).isFalse();

        Files.writeString(data.resolve(file), "\0\0\0");
        assertThat(folder.needsFounding(Rosters.of(2), machine(1))).isTrue();
        accept("10100100000007", Rosters.of(3));
        assertThat(folder.needsFounding(Rosters.of(2), machine(1))).isFalse();
    }

    @Test
    void aMachineWithoutFilesFoundsNothingWhileALeavingOneMayStillVote() throws IOException {
        Roster leaving = Rosters.of(2).edit(machine(1), entry -> entry.setState(Member.State.LEAVING));
        EnsembleFolder folder = new EnsembleFolder(data);

        assertThat(folder.needsFounding(leaving, machine(2))).isFalse();
        assertThat(folder.needsFounding(leaving.without(machine(1)), machine(2)))
                .isTrue();
    }

    private void accept(String version, Roster roster) throws IOException {
        Files.write(
                data.resolve("zoo.cfg.dynamic." + version),
                EnsembleLayout.wantedBy(roster).lines());
    }

    private EnsembleLayout startLayout(Roster roster, int number) throws IOException {
        new EnsembleFolder(data)
                .prepare(roster, machine(number), new MemberFolder(data), new Endpoint("127.0.0.1", 1), "secret");
        Properties settings = new Properties();
        settings.load(new StringReader(Files.readString(data.resolve("zoo.cfg"))));
        return EnsembleLayout.parse(Files.readString(Path.of(settings.getProperty("dynamicConfigFile"))));
    }
}
