package org.morphogen.coordinator.health.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.WayRows;

class ShardComparisonTest {
    private static final AnswerRows ONE = answer("one");
    private static final AnswerRows OTHER = answer("other");
    private static final AnswerRows THIRD = answer("third");

    @Test
    void moreThanHalfOfTheReplicasAreRight() {
        assertThat(ShardComparison.majority(Map.of("a", ONE, "b", OTHER, "c", ONE)))
                .containsExactlyInAnyOrder("a", "c");
    }

    @Test
    void withoutAMajorityNobodyIs() {
        assertThat(ShardComparison.majority(Map.of("a", ONE, "b", OTHER))).isEmpty();
        assertThat(ShardComparison.majority(Map.of("a", ONE, "b", OTHER, "c", THIRD)))
                .isEmpty();
        assertThat(ShardComparison.majority(Map.of("a", ONE, "b", OTHER, "c", ONE, "d", OTHER)))
                .isEmpty();
    }

    private static AnswerRows answer(String rows) {
        return AnswerRows.newBuilder()
                .addWays(WayRows.newBuilder().setRows(ByteString.copyFromUtf8(rows)))
                .build();
    }
}
