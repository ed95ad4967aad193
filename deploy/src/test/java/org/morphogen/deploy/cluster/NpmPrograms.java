package org.morphogen.deploy.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** The programs that {@code npm ci} installs for the tests. */
public final class NpmPrograms {
    private NpmPrograms() {}

    /** Whether they are installed, and for this machine. */
    static boolean isInstalled() {
        return Files.isExecutable(anvil());
    }

    /** Skips the test unless they are; with CI=true they must be. */
    public static void require() {
        assumeTrue(
                isInstalled() || "true".equals(System.getenv("CI")),
                "not installed, or not for this machine: npm ci --prefix deploy/src/test/javascript");
    }

    public static Path anvil() {
        return Path.of("src/test/javascript/node_modules/@foundry-rs/anvil-linux-amd64/bin/anvil");
    }
}
