package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.TestScript;

/** Checks when the launcher builds, in a small source tree whose build only counts its runs. */
class FirstBuildTest {
    private static final Path LAUNCHER = Path.of("..", "morphogen");

    @TempDir
    private Path folder = Path.of("");

    @Test
    @Tag("slow")
    void buildsWhenSourcesHaveChangedAndNotWhenOnlyTheirTimesHave() throws Exception {
        Path source = folder.resolve("module/src/main/source.txt");
        Files.createDirectories(source.getParent());
        Files.writeString(source, "one");
        Files.writeString(folder.resolve("pom.xml"), "");
        Files.writeString(folder.resolve("module/pom.xml"), "");
        Files.copy(LAUNCHER, folder.resolve("morphogen"));
        Path shared = Path.of("src/release/lib/launch.sh");
        Files.createDirectories(folder.resolve("deploy").resolve(shared).getParent());
        Files.copy(shared, folder.resolve("deploy").resolve(shared));
        TestScript.write(folder.resolve("mvnw"), "echo built >>builds\n");

        assertThat(buildsAfterARun()).isEqualTo(1);
        assertThat(buildsAfterARun()).isEqualTo(1);

        // In a copied tree, all files are newer than the build.
        makeNewer(source);
        assertThat(buildsAfterARun()).isEqualTo(1);

        Files.writeString(source, "two");
        makeNewer(source);
        assertThat(buildsAfterARun()).isEqualTo(2);

        Path nested = folder.resolve("module/part/src/main/source.txt");
        Files.createDirectories(nested.getParent());
        Files.writeString(nested, "one");
        Files.setLastModifiedTime(source, FileTime.fromMillis(0));
        makeNewer(nested);
        assertThat(buildsAfterARun()).as("after a change in a sub-module").isEqualTo(3);
    }

    private static void makeNewer(Path file) throws IOException {
        Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1)));
    }

    private int buildsAfterARun() throws Exception {
        ProcessBuilder launcher = new ProcessBuilder(
                        "sh", folder.resolve("morphogen").toString(), "--help")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("out.txt").toFile());
        launcher.environment().put("MORPHOGEN_JAVA_HOME", System.getProperty("java.home"));
        launcher.environment().remove("MORPHOGEN_NO_BUILD");
        launcher.start().waitFor();
        return Files.readAllLines(folder.resolve("builds")).size();
    }
}
