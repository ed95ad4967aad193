package org.morphogen.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GenerationFolderNamesTest {
    @TempDir
    private Path folder;

    @Test
    void foldersOfGenerationsAreNamedAlikeInEveryLocale() {
        Locale before = Locale.getDefault();
        try (DataDirectory directory = DataDirectory.open(folder)) {
            Locale.setDefault(Locale.forLanguageTag("ar-EG"));
            directory.generation(12).create();

            assertThat(folder.resolve("generations/0000000012")).isDirectory();
            assertThat(directory.generations()).containsExactly(12L);
        } finally {
            Locale.setDefault(before);
        }
    }
}
