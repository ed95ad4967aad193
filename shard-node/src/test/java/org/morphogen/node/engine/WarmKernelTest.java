package org.morphogen.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.node.fixture.OwnJvm;

/** Tests that a warm kernel allocates nothing: vectors stay in registers and buffers are reused. */
@Tag("long")
class WarmKernelTest {
    @Test
    void makesNoGarbage() throws IOException, InterruptedException {
        assertThat(OwnJvm.run(OwnJvm.COMPILES_IN_STEP, WarmKernelMain.class).lines())
                .contains("done")
                .noneMatch(line -> line.startsWith("garbage"));
    }
}
