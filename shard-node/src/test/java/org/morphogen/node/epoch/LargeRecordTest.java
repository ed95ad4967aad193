package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The delta of a prepared block is larger than what a file of the log reads or writes at once. */
class LargeRecordTest {
    private static final long SEED = 14;

    @Test
    void comesBackWhole(@TempDir Path folder) throws IOException {
        byte[] body = new byte[(73 << 20) + 5];
        new SplittableRandom(SEED).nextBytes(body);
        Path path = folder.resolve("log");
        long at;
        try (DeltaLogFile file = DeltaLogFile.open(path)) {
            at = file.append(body);
        }

        assertThat(DeltaLogFile.read(path, at).map(found -> found.body().equals(UnsafeByteOperations.unsafeWrap(body))))
                .as("seed %d", SEED)
                .contains(true);
    }
}
