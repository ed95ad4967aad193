package org.morphogen.coordinator.upkeep.renewal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.coordinator.generation.records.ServingRecord;
import org.morphogen.coordinator.upkeep.renewal.CopiedBlock.Fate;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.snapshot.BlockInfo;

/** A reorganisation of a few blocks must not split the parties. */
class CopiedBlockTest {
    private static final long FOLLOWERS = 16;

    private final BlockInfo block = Windows.usual(100);
    private final Windows chain = new Windows(block);
    private final Windows other = new Windows(new BlockInfo(100, Bytes32.ZERO, Bytes32.ZERO));
    private final CopiedBlock copied = new CopiedBlock(block, FOLLOWERS);

    @Test
    void itSettlesOnceEnoughOthersHaveFollowed() {
        assertThat(copied.in(chain.from(50, 100))).isEqualTo(Fate.OPEN);
        assertThat(copied.in(chain.from(52, 115))).isEqualTo(Fate.OPEN);
        assertThat(copied.in(chain.from(53, 116))).isEqualTo(Fate.SETTLED);
        assertThat(copied.in(chain.from(300, 363))).isEqualTo(Fate.SETTLED);
    }

    @Test
    void anotherOneMayTakeItsPlace() {
        assertThat(copied.in(chain.from(50, 101))).isEqualTo(Fate.OPEN);
        assertThat(copied.in(chain.from(50, 99))).isEqualTo(Fate.OPEN);
        assertThat(copied.in(other.from(50, 101))).isEqualTo(Fate.REPLACED);
        assertThat(copied.in(other.from(53, 116))).isEqualTo(Fate.REPLACED);
    }

    /** Large changes make the window short, so the block can leave it early. */
    @Test
    void whatHasLeftTheWindowIsJudgedByTheBlocksAfterIt() {
        assertThat(copied.in(chain.from(99, 103))).isEqualTo(Fate.OPEN);
        assertThat(copied.in(chain.from(102, 105))).isEqualTo(Fate.SETTLED);
    }

    @Test
    void itStaysOpenWhileOnlyTheViewHasLostIt() {
        ServingRecord record = new ServingRecord(
                1,
                chain.from(50, 106).getWindowList().stream()
                        .map(epoch -> EpochRecord.of(DeltaCodec.read(epoch)))
                        .toList(),
                "");
        ClusterView shortened =
                ClusterView.newBuilder().setServing(chain.from(102, 105)).build();
        ClusterView ofOtherBranch =
                ClusterView.newBuilder().setServing(other.from(102, 105)).build();

        assertThat(copied.in(chain.from(50, 103))).isEqualTo(Fate.OPEN);
        assertThat(copied.in(record.withWholeWindow(shortened).getServing())).isEqualTo(Fate.OPEN);
        assertThat(record.withWholeWindow(ofOtherBranch)).isEqualTo(ofOtherBranch);
    }

    @Test
    void whatNobodyWatchedIsUnknown() {
        assertThat(copied.in(chain.from(101, 105))).isEqualTo(Fate.UNKNOWN);
        assertThat(copied.in(chain.from(99, 103))).isEqualTo(Fate.OPEN);
        assertThat(copied.in(other.from(102, 105))).isEqualTo(Fate.UNKNOWN);
    }
}
