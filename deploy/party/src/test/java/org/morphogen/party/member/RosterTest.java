package org.morphogen.party.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.protocol.v1.Member;

class RosterTest {

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "2, 1, 2", "3, 3, 3", "5, 3, 3"})
    void theFirstThreeCoordinateAndNeverTwoVote(int machines, int voters, int coordinators) {
        Roster roster = Rosters.of(machines);

        assertThat(roster.voters()).isEqualTo(roster.members().subList(0, voters));
        assertThat(roster.coordinators()).isEqualTo(roster.members().subList(0, coordinators));
        assertThat(EnsembleLayout.wantedBy(roster).servers()).hasSize(machines);
    }

    @ParameterizedTest
    @CsvSource({"5000, 1", "1150 1150, 2", "5000 1100, 1", "500 500 500, 1", "800 800 800, 2", "5000 600 600, 2"})
    void thereAreTwoReplicasIfDifferentMachinesHoldThem(String rooms, int replicas) {
        long[] bytes =
                Stream.of(rooms.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        Roster roster = Rosters.of(bytes.length)
                .edit(next -> next.getMembersBuilderList()
                        .forEach(entry -> entry.setRoomBytes(bytes[entry.getNumber() - 1])));

        assertThat(roster.replicas()).isEqualTo(replicas);
    }

    @Test
    void anOptionSetsTheReplicasUpToTheNumberOfMachines() {
        assertThat(Rosters.of(3)
                        .edit(Rosters.machine(2), entry -> entry.setReplicas(1))
                        .replicas())
                .isEqualTo(1);
        assertThat(Rosters.of(3)
                        .edit(Rosters.machine(2), entry -> entry.setReplicas(5))
                        .replicas())
                .isEqualTo(3);
    }

    @Test
    void aMachineCountsOnlyOnceItHasReachedZooKeeper() {
        Roster roster = Rosters.of(1).enrol(Rosters.machine(9));

        assertThat(roster.members()).extracting(Member::getNumber).containsExactly(1, 2);
        assertThat(roster.replicas()).isEqualTo(1);
        assertThat(roster.name()).isEqualTo("pir1.a.example");
        assertThat(roster.enrol(Rosters.machine(9)).record()).isEqualTo(roster.record());
    }

    @Test
    void aReplacementTakesTheNameButNeitherTheIdsNorTheCa() {
        Member first = Rosters.machine(1);
        Member replacement =
                first.toBuilder().setCa(ByteString.copyFromUtf8("new")).build();
        Roster without = Rosters.of(3).without(first);

        assertThatThrownBy(() -> Rosters.of(3).enrol(replacement)).hasMessageContaining("admin remove pir1.a.example");
        assertThatThrownBy(() -> without.enrol(first)).hasMessageContaining("has been removed");
        assertThat(without.enrol(replacement).named("https://PIR1.a.example").map(Roster::nodeId))
                .contains("node-d");
        assertThat(without.enrol(replacement).named("node-a")).contains(first);
    }

    @Test
    void aLaterEnsembleOutranksAnyVersion() {
        Roster busy = Rosters.of(2).edit(next -> next.setVersion(1000));
        Roster refounded = Rosters.of(1).edit(next -> next.setEnsemble(2));

        assertThat(refounded.isNewerThan(busy)).isTrue();
        assertThat(busy.isNewerThan(refounded)).isFalse();
        assertThat(busy.isNewerThan(busy)).isFalse();
    }
}
