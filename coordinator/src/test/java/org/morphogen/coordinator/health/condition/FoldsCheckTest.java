package org.morphogen.coordinator.health.condition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.protocol.v1.ServedGeneration;

class FoldsCheckTest {
    /** A letter for each replica: on a CPU, on a GPU, or loading. */
    @ParameterizedTest
    @CsvSource({"g, c, this party", "c, g, the other party", "cg, '', this party", "g, cg, this party"})
    void namesThePartyThatTurnsFoldsOff(String own, String theirs, String cause) {
        assertThat(FoldsCheck.warning(generation(own), generation(theirs))
                        .orElseThrow()
                        .getDescription())
                .contains("a node of " + cause);
    }

    @ParameterizedTest
    @CsvSource({"c, c", "g, g", "cl, cl", "g, ''", "'', ''"})
    void isSilentIfNoNodeLoses(String own, String theirs) {
        assertThat(FoldsCheck.warning(generation(own), generation(theirs))).isEmpty();
    }

    private static ServedGeneration generation(String replicas) {
        ServedGeneration.Builder generation = ServedGeneration.newBuilder();
        replicas.chars()
                .forEach(kind -> generation
                        .addShardsBuilder()
                        .addReplicasBuilder()
                        .setReady(kind != 'l')
                        .setFolds(kind == 'c'));
        return generation.build();
    }
}
