package org.morphogen.deploy.cluster;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks the gateway, the provider and a real geth the same, with the libraries that wallets use, and compares. */
class WalletsIT {
    @Test
    void oneCaseOfEachKind(@TempDir Path folder) throws Exception {
        try (WalletCases cases = new WalletCases(folder, "osaka")) {
            cases.run("--short");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"osaka", "amsterdam"})
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void allCases(String fork, @TempDir Path folder) throws Exception {
        try (WalletCases cases = new WalletCases(folder, fork)) {
            cases.run();
        }
    }

    /** Records this version's folder and notes. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("long")
    void record(@TempDir Path folder) throws Exception {
        try (WalletCases cases = new WalletCases(folder, "amsterdam")) {
            cases.record(Path.of(
                    "../proto/src/test/resources/releases", System.getProperty("record.release") + "-wallets.json"));
        }
    }
}
