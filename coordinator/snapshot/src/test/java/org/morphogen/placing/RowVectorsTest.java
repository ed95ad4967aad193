package org.morphogen.placing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.placing.RowVectors.Block;
import org.morphogen.placing.RowVectors.Edit;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

/**
 * Changes a table as the test vectors say, and compares all of its rows. Use {@code -Dtrie.vectors=FILE} to test another
 * file of the same format.
 */
class RowVectorsTest {
    private static final RowVectors VECTORS = RowVectors.load();
    private static final TableSeeds SEEDS =
            TableSeeds.derive("vectors".getBytes(StandardCharsets.UTF_8), "groups", 3, 0);

    private final BinsTable table = new BinsTable(new TableAddressing(SEEDS, 128), new BinsN(512));

    @Test
    void seedsFollowFromTheMasterSeed() {
        assertThat(SEEDS).isEqualTo(new TableSeeds(VECTORS.waySeeds(), VECTORS.tagSeed()));
    }

    /** A row that changes and gets its old bytes back counts as changed in the vectors, but is not in the plan. */
    @Test
    void eachBlockGivesTheMatrixUntilTheTableIsFull() {
        for (int i = 0; i < VECTORS.blocks().size(); i++) {
            Block block = VECTORS.blocks().get(i);
            BinsPlan plan = table.planner().plan(1, block.itemEdits(), List.of(), table);
            table.apply(plan.differences());

            boolean full = i == VECTORS.blocks().size() - 1;
            assertThat(block.matrix().equals("full")).as("block %d", i).isEqualTo(full);
            assertThat(plan.overflow().isEmpty()).as("block %d", i).isEqualTo(!full);
            if (!full) {
                assertThat(table.sha256()).as("block %d", i).isEqualTo(block.matrix());
                assertThat(plan.differences().size())
                        .as("block %d", i)
                        .isBetween(block.rowsChanged() - 1, block.rowsChanged());
            }
        }
    }

    /** Goes through the last block step by step, up to the first item that finds no row. */
    @Test
    void theRowsAreAsGivenWhenTheFirstItemFindsNone() {
        for (Block block : VECTORS.blocks().subList(0, VECTORS.blocks().size() - 1)) {
            BinsPlan plan = table.planner().plan(1, block.itemEdits(), List.of(), table);
            table.apply(plan.differences());
        }
        List<LooseItem<RowItem>> others =
                takeOutAndReturn(VECTORS.blocks().getLast().edits());
        ItemPlacer<RowItem> placer = new ItemPlacer<>(table.positions(), table);
        List<String> firstRows = new ArrayList<>();
        for (int i = 0; firstRows.isEmpty(); i++) {
            placer.place(others.get(i), _ -> {
                if (firstRows.isEmpty()) {
                    IntStream.range(0, 3)
                            .forEach(way -> firstRows.add(HexFormat.of().formatHex(table.row(way * 128L))));
                }
            });
        }
        assertThat(firstRows).isEqualTo(VECTORS.firstRows());
    }

    private List<LooseItem<RowItem>> takeOutAndReturn(List<Edit> edits) {
        TableAddressing addressing = table.addressing();
        Map<Edit, Long> places = new HashMap<>();
        for (Edit edit : edits) {
            edit.before().ifPresent(content -> {
                RowItem item = new RowItem(addressing.tag(edit.key()), content);
                for (int way = 0; way < 3; way++) {
                    long place = table.positions().position(way, addressing.row(way, edit.key()));
                    if (!places.containsKey(edit) && table.items(place).contains(item)) {
                        table.remove(place, item);
                        places.put(edit, place);
                    }
                }
            });
        }
        List<LooseItem<RowItem>> others = new ArrayList<>();
        for (Edit edit : edits) {
            edit.after()
                    .map(content -> new RowItem(addressing.tag(edit.key()), content))
                    .ifPresent(item -> {
                        if (places.containsKey(edit) && table.freeBytes(places.get(edit)) >= item.bytes()) {
                            table.add(places.get(edit), item);
                        } else {
                            others.add(new LooseItem<>(addressing.row(0, edit.key()), item));
                        }
                    });
        }
        return others;
    }
}
