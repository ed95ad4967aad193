package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowChange;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

class OverflowReplayTest {
    private static final Overflow EMPTY = Overflow.EMPTY;
    private static final Overflow ONE = list(1);
    private static final Overflow TWO = list(1, 2);

    private final List<Integer> deltasRead = new ArrayList<>();

    @Test
    void followsTheDeltasFromTheLastEpochThatIsKnown() {
        List<Overflow> lists = List.of(EMPTY, ONE, EMPTY, ONE, ONE, TWO);
        OverflowReplay replay = new OverflowReplay(epochs(lists), Optional.empty());

        assertThat(replay.firstKnown()).isZero();
        for (int index = 0; index < lists.size(); index++) {
            assertThat(replay.at(index, step -> change(lists, step)))
                    .as("epoch %d", index)
                    .isEqualTo(lists.get(index));
        }
        deltasRead.clear();
        replay.at(5, step -> change(lists, step));
        assertThat(deltasRead).as("deltas that change the list").containsExactly(2, 4);
    }

    @Test
    void theListOnDiskIsFoundByItsDigest() {
        List<Overflow> lists = List.of(TWO, ONE, ONE, TWO);
        OverflowReplay replay = new OverflowReplay(epochs(lists), Optional.of(ONE));

        assertThat(replay.firstKnown()).isEqualTo(1);
        assertThat(replay.at(3, step -> change(lists, step))).isEqualTo(TWO);
        assertThat(deltasRead).containsExactly(2);
    }

    @Test
    void withoutAKnownListTheLogIsDamaged() {
        for (Optional<Overflow> onDisk : List.of(Optional.<Overflow>empty(), Optional.of(ONE))) {
            OverflowReplay replay = new OverflowReplay(epochs(List.of(TWO, TWO)), onDisk);
            assertThatThrownBy(replay::firstKnown).matches(EpochStore::isDamage);
        }
    }

    private OverflowChange change(List<Overflow> lists, int step) {
        deltasRead.add(step);
        return OverflowChange.between(lists.get(step), lists.get(step + 1));
    }

    private static List<Epoch> epochs(List<Overflow> lists) {
        List<Epoch> epochs = new ArrayList<>();
        for (Overflow list : lists) {
            BlockInfo block = new BlockInfo(epochs.size(), Bytes32.ZERO, Bytes32.ZERO);
            epochs.add(new Epoch(epochs.size(), Bytes32.ZERO, block, list.digest()));
        }
        return epochs;
    }

    private static Overflow list(int... rows) {
        List<OverflowEntry> entries = new ArrayList<>();
        for (int row : rows) {
            entries.add(new OverflowEntry("accounts", row, 1, new byte[18]));
        }
        return Overflow.of(entries).orElseThrow();
    }
}
