package org.morphogen.party.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.GpuRoom;

class EnginePlannerTest {
    private static final long GIB = 1L << 30;
    private static final Capacity HOST = new Capacity(64 * GIB, 0, 1000 * GIB);
    private static final GpuRoom NONE = new GpuRoom(0, 0, "there is no NVIDIA driver.");

    @ParameterizedTest
    @CsvSource({
        "AUTO, false, -1, 24, 20, 'on the GPU', its growth fit",
        "AUTO, false, 0, 24, 20, 'on the GPU', its growth fit",
        "AUTO, false, 5, 24, 21, 'on the CPU', the GPUs have room for",
        "AUTO, false, -1, 0, 1, 'on the CPU', no NVIDIA driver",
        "CUDA, false, -1, 24, 30, 'on the GPU', node.engine is cuda",
        "AUTO, true, 0, 80, 1, 'on the CPU', as before",
        "AUTO, true, 5, 24, 23, 'on the GPU', as before",
        "CUDA, true, 0, 24, 1, 'on the GPU', node.engine is cuda",
        "VECTOR, true, 5, 24, 1, 'on the CPU', node.engine is vector",
        // Parties that have served without a recorded engine, and whose node had 54 GiB.
        "AUTO, true, -1, 0, 1, 'on the CPU', no NVIDIA driver",
        "AUTO, true, -1, 48, 1, 'on the CPU', node.engine=cuda",
        "AUTO, true, -1, 80, 1, 'on the GPU', memory fits"
    })
    void choosesAndSaysWhy(
            EngineChoice asked, boolean published, long recorded, long card, long rows, String where, String why) {
        GpuRoom room = card == 0 ? NONE : new GpuRoom(1, card * GIB, "");

        EnginePlanner.Plan plan = new EnginePlanner(
                        asked, OptionalLong.empty(), party(published, recorded), HOST, () -> room)
                .plan(rows * GIB);

        assertThat(plan.reason()).contains(where, why);
        assertThat(plan.capacity().rowBytes())
                .isEqualTo(where.endsWith("GPU") ? card * GIB - GIB / 8 : HOST.rowBytes());
    }

    @Test
    void aPartyOnTheCpuLeavesTheDriverAlone() {
        EnginePlanner planner = new EnginePlanner(EngineChoice.AUTO, OptionalLong.empty(), party(true, 0), HOST, () -> {
            throw new AssertionError();
        });
        assertThat(planner.plan(GIB).capacity()).isEqualTo(HOST);
    }

    @Test
    void aPartyThatHasLostItsGpusDoesNotFallBackSilently() {
        EnginePlanner planner =
                new EnginePlanner(EngineChoice.AUTO, OptionalLong.empty(), party(true, GIB), HOST, () -> NONE);
        assertThatThrownBy(() -> planner.plan(0))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        e -> assertThat(e.explain()).contains("no NVIDIA driver", "node.engine=cpu"));
    }

    @Test
    void theOperatorsOwnLimitMustFitTheGpus() {
        assertThat(withLimit(EngineChoice.CUDA, 48 * GIB).gpuBytes()).isEqualTo(48 * GIB);
        assertThat(withLimit(EngineChoice.AUTO, 49 * GIB)).isEqualTo(HOST);
        assertThatThrownBy(() -> withLimit(EngineChoice.CUDA, 49 * GIB)).hasMessageContaining("node.memory");
        assertThatThrownBy(() -> withLimit(EngineChoice.AUTO, GIB / 2))
                .hasMessageContainingAll("node.memory", "growth");
    }

    private static Capacity withLimit(EngineChoice asked, long bytes) {
        return new EnginePlanner(
                        asked, OptionalLong.of(bytes), PartyRecord.NEW, HOST, () -> new GpuRoom(2, 48 * GIB, ""))
                .plan(GIB)
                .capacity();
    }

    private static PartyRecord party(boolean published, long gpuBytes) {
        return new PartyRecord(0, false, "", HOST.memoryBytes(), gpuBytes, published);
    }
}
