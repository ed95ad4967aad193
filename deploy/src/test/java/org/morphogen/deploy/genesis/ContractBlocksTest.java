package org.morphogen.deploy.genesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.recording.RecordedFeed;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/** The changes that a coordinator reads from recorded blocks result in the state root of every block. */
class ContractBlocksTest {
    @Test
    @Tag("slow")
    void everyBlockHasItsStateRoot(@TempDir Path folder) throws IOException, InterruptedException {
        WorldState state = WorldState.of(Genesis.balances());
        assertThat(state.stateRoot()).isEqualTo(MainnetGenesis.BLOCK.stateRoot());
        List<BlockInfo> applied = new ArrayList<>(List.of(ContractBlocks.BASE));
        try (RecordedFeed feed = new RecordedFeed(ContractBlocks.write(folder.resolve("blocks.jsonl")))) {
            while (feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO)
                    instanceof FeedStep.Append append) {
                state.apply(append.changes());
                applied.add(append.changes().block());
                assertThat(state.stateRoot())
                        .as("block %d", applied.getLast().number())
                        .isEqualTo(applied.getLast().stateRoot());
            }
        }
        assertThat(applied.getLast().number()).isEqualTo(ContractBlocks.LAST);
        assertThat(state.accounts()).hasSize(ContractBlocks.ACCOUNTS);
        assertThat(state.accounts().values())
                .anyMatch(account -> !account.codeHash().equals(AccountLeaf.NO_CODE));
        assertThat(state.slots().values()).anyMatch(words -> words.size() > 1);
    }
}
