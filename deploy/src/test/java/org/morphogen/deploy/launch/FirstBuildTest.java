package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.TestScript;

/** Checks when the launcher builds, in a small source tree whose build only counts its runs. */
@Tag("slow")
class FirstBuildTest {
    private static final Path LAUNCHER = Path.of("..", "morphogen");

    @TempDir
    private Path folder = Path.of("");

    private Path source = Path.of("");

    @BeforeEach
    void writeSourceTree() throws IOException {
        source = folder.resolve("module/src/main/source.txt");
        Files.createDirectories(source.getParent());
        Files.writeString(source, "one");
        Files.writeString(folder.resolve("pom.xml"), "");
        Files.writeString(folder.resolve("module/pom.xml"), "");
        Files.copy(LAUNCHER, folder.resolve("morphogen"));
        Path shared = Path.of("src/release/lib/launch.sh");
        Files.createDirectories(folder.resolve("deploy").resolve(shared).getParent());
        Files.copy(shared, folder.resolve("deploy").resolve(shared));
        TestScript.write(folder.resolve("mvnw"), "echo \"$@\" >>builds\n");
        Files.copy(
                Path.of("../.ci/progress.sh"),
                Files.createDirectory(folder.resolve(".ci")).resolve("progress.sh"));
        Files.copy(Path.of("../.ci/jdk.sh"), folder.resolve(".ci/jdk.sh"));
    }

    @Test
    void buildsBenchmarksAndTheSbomOnlyForTheirCommands() throws Exception {
        Path benchmark =
                Files.createDirectories(folder.resolve("bench/src/main")).resolve("source.txt");
        assertThat(buildsAfter("demo"))
                .singleElement()
                .asString()
                .contains("-Pquick")
                .doesNotContain("bench", "sbom");
        assertThat(folder.resolve("target/unchecked")).exists();

        makeNewer(Files.writeString(benchmark, "one"));
        assertThat(buildsAfter("demo")).hasSize(1);
        assertThat(buildsAfter("bench")).hasSize(2).last().asString().contains("-pl bench");
        assertThat(buildsAfter("bench")).hasSize(2);
        assertThat(buildsAfter("demo")).hasSize(2);
        assertThat(buildsAfter("package")).hasSize(3).last().asString().contains("sbom");
    }

    @Test
    void buildsWhenSourcesHaveChangedAndNotWhenOnlyTheirTimesHave() throws Exception {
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

    @Test
    void progressEndsEvenIfItsPrinterMissesSigterm() throws Exception {
        String script = "trap '' TERM; . ../.ci/progress.sh; with_progress 10 true false";
        Process shell = new ProcessBuilder("sh", "-c", script).start();
        try {
            assertThat(shell.waitFor()).isEqualTo(1);
        } finally {
            shell.destroyForcibly();
        }
    }

    private static void makeNewer(Path file) throws IOException {
        Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1)));
    }

    private int buildsAfterARun() throws Exception {
        return buildsAfter("--help").size();
    }

    /** Returns the arguments of every build so far. */
    private List<String> buildsAfter(String command) throws Exception {
        ProcessBuilder launcher = new ProcessBuilder(
                        "sh", folder.resolve("morphogen").toString(), command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("out.txt").toFile());
        launcher.environment().put("MORPHOGEN_JAVA_HOME", System.getProperty("java.home"));
        launcher.environment().remove("MORPHOGEN_NO_BUILD");
        launcher.start().waitFor();
        return Files.readAllLines(folder.resolve("builds"));
    }
}
