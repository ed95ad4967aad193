package org.morphogen.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The classes that docs/architecture.md names, in its pictures and between backticks, must exist. */
class ArchitecturePageTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern PICTURE = Pattern.compile("```.*?```", Pattern.DOTALL);
    private static final Pattern CODE = Pattern.compile("`([A-Z]\\w+)`");
    private static final Pattern CLASS = Pattern.compile("\\b(?:[A-Z][a-z0-9]+){2,}\\b");
    private static final Set<String> OTHER_NAMES = Set.of("ZooKeeper");

    @Test
    void namesOnlyClassesThatExist() throws IOException {
        String page = Files.readString(ROOT.resolve("docs").resolve("architecture.md"));
        String pictures =
                PICTURE.matcher(page).results().map(MatchResult::group).collect(Collectors.joining());
        Set<String> named = new TreeSet<>();
        CODE.matcher(page).results().forEach(name -> named.add(name.group(1)));
        CLASS.matcher(pictures).results().forEach(name -> named.add(name.group()));
        named.removeAll(OTHER_NAMES);

        assertThat(named).hasSizeGreaterThan(30);
        assertThat(classes()).containsAll(named);
    }

    private static Set<String> classes() throws IOException {
        Set<String> classes = new TreeSet<>();
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            for (Path module : modules.toList()) {
                Path sources = module.resolve("src").resolve("main").resolve("java");
                if (Files.isDirectory(sources)) {
                    addClasses(sources, classes);
                }
            }
        }
        return classes;
    }

    private static void addClasses(Path sources, Set<String> classes) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".java"))
                    .forEach(name -> classes.add(name.substring(0, name.length() - ".java".length())));
        }
    }
}
