package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private final List<Long> collectedAt = new ArrayList<>();
    private long liveMiB;
    private long garbageMiB;
    private final HeapTrimmer trimmer = new HeapTrimmer(() -> (liveMiB + garbageMiB) << 20, () -> {
        collectedAt.add(liveMiB + garbageMiB);
        garbageMiB = 0;
    });

    private void leave(int garbage) {
        for (int i = 0; i < garbage; i++) {
            garbageMiB++;
            trimmer.check();
        }
    }

    @Test
    void garbageDoesNotFillTheHeap() {
        liveMiB = 40;

        leave(300);

        assertThat(collectedAt).containsExactly(129L, 145L, 145L);
    }

    @Test
    void aHeapThatIsReallyInUseIsNotCollectedAgainAndAgain() {
        liveMiB = 300;

        leave(300);

        assertThat(collectedAt).containsExactly(301L);
    }
}
