package org.morphogen.client.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.FakeTable;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.hash.Bytes32;
import org.morphogen.row.BytesValue;

final class TableAnswersTest {
    private static final FakeTable TABLE = FakeState.of(53).snapshot().table("account-branches");

    @Test
    void findsAKeyThatNoRowMayHold() {
        byte[] key = key(0);
        byte[] value = ((BytesValue) TABLE.entries().get(0).value()).bytes();
        OverflowEntry entry = new OverflowEntry(
                TABLE.name(), TABLE.addressing().row(0, key), TABLE.addressing().tag(key), value);
        StateVersion asOf = new StateVersion(Bytes32.ZERO, 0, FakeSnapshot.BLOCK);
        TableQueryPlan plan = new TableQueryPlan(asOf, TABLE.addressing(), TABLE.schema(), 1, List.of());

        TableAnswers answers = new TableAnswers(plan, List.of(), List.of(), List.of(entry));

        assertThat(answers.withoutRow(key)).containsExactly(value);
        assertThat(answers.withoutRow(key(1))).isEmpty();
    }

    private static byte[] key(int entry) {
        return TABLE.entries().get(entry).key().secretBytes();
    }
}
