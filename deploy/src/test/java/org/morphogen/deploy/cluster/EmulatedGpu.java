package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Assumptions;
import org.morphogen.deploy.TestLauncher;

/** Gives whole processes the CUDA driver that shard-node builds for its tests. */
public final class EmulatedGpu {
    private EmulatedGpu() {}

    /** Returns the folder of libcuda.so.1, or skips the test. */
    public static Path driver() {
        Path folder = Path.of("../shard-node/target/test-classes/org/morphogen/node/cuda/host")
                .toAbsolutePath()
                .normalize();
        Assumptions.assumeTrue(Files.exists(folder.resolve("libcuda.so.1")), "needs a C++ compiler");
        return folder;
    }

    /** Writes a launcher whose processes see one card of this size. Creating the file SCRIPT.crash makes one kernel crash. */
    static Path launcher(Path script, long bytes) throws IOException {
        Files.writeString(
                script,
                "#!/bin/sh\nLD_LIBRARY_PATH='%s' MORPHOGEN_HOST_GPU_BYTES=%d MORPHOGEN_HOST_GPU_CRASH=\"$0.crash\" exec '%s' \"$@\"\n"
                        .formatted(driver(), bytes, TestLauncher.path()));
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
}
