package org.morphogen.gateway.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultFolderTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({
        "Linux, .cache/morphogen",
        "Mac OS X, Library/Application Support/Morphogen",
        "Windows 11, AppData/Local/Morphogen"
    })
    void newDataGoesWhereTheSystemKeepsItAndOldDataStays(String system, String usual) throws IOException {
        Path earlier = home.resolve(".cache/morphogen");
        assertThat(DefaultFolder.of(system, home, Map.of())).isEqualTo(home.resolve(usual));

        Files.createDirectories(earlier.resolve("jdk-25.a1B2c3"));
        assertThat(DefaultFolder.of(system, home, Map.of())).isEqualTo(home.resolve(usual));

        Files.createFile(earlier.resolve("secret"));
        Files.createDirectories(home.resolve(usual));
        assertThat(DefaultFolder.of(system, home, Map.of())).isEqualTo(earlier);
    }

    @Test
    void aFolderInUseIsNotLeftForOneThatAnEarlierReleaseMakesLater() throws IOException {
        Path local = home.resolve("elsewhere");
        Files.createDirectories(local.resolve("Morphogen/code"));
        Files.createDirectories(home.resolve(".cache/morphogen/code"));

        assertThat(DefaultFolder.of("Windows 11", home, Map.of("LOCALAPPDATA", local.toString())))
                .isEqualTo(local.resolve("Morphogen"));
    }
}
