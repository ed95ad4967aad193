package org.morphogen.deploy.launch;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.morphogen.deploy.launch.SettingsCommand.Kind;
import org.morphogen.settings.SettingsDocumentation;

/** docs/configuration.md must contain exactly the rows that the program prints, those of a shared block once. */
class ConfigurationPageTest {
    private static final List<String> SHARED = List.of("zookeeper", "tls", "clients", "web");

    @ParameterizedTest
    @EnumSource(Kind.class)
    void pageAndProgramAgree(Kind kind) throws IOException {
        String own = table(kind, row -> SHARED.stream().noneMatch(block -> isIn(block, row)));

        assertThat(page())
                .as("paste what 'morphogen settings %s' prints, without the shared blocks", kind)
                .contains("\n\n" + own + "\n");
    }

    @ParameterizedTest
    @FieldSource("SHARED")
    void aSharedBlockStandsOnceAndSaysWhoTakesIt(String block) throws IOException {
        List<Kind> takers = Stream.of(Kind.values())
                .filter(kind ->
                        SettingsDocumentation.markdown(kind.type()).lines().anyMatch(row -> isIn(block, row)))
                .toList();
        String heading = "## The `" + block + "` block\n\nTaken by: "
                + takers.stream().map(Kind::toString).collect(joining(", ")) + ".\n\n";
        String page = page();

        assertThat(takers).hasSizeGreaterThan(1);
        for (Kind kind : takers) {
            assertThat(page)
                    .as("paste the rows of '%s' that 'morphogen settings %s' prints", block, kind)
                    .contains(heading + table(kind, row -> isIn(block, row)) + "\n");
        }
        assertThat(page.lines().filter(row -> isIn(block, row))).doesNotHaveDuplicates();
    }

    /** Ends in an empty line, so that one follows every table. */
    private static String page() throws IOException {
        return Files.readString(Path.of("..", "docs", "configuration.md")) + "\n";
    }

    private static String table(Kind kind, Predicate<String> wanted) {
        return SettingsDocumentation.markdown(kind.type())
                .lines()
                .filter(line -> !line.startsWith("| `") || wanted.test(line))
                .collect(joining("\n", "", "\n"));
    }

    private static boolean isIn(String block, String row) {
        return row.startsWith("| `" + block + ".");
    }
}
