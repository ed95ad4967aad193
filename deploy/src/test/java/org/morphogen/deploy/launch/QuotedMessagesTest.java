package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual puts a program's message in curly quotes, with an ellipsis for each variable part. */
class QuotedMessagesTest {
    private static final Pattern QUOTE = Pattern.compile("“(.*?)”");
    private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

    @Test
    @Tag("slow")
    void everyQuoteStandsInTheCode() throws IOException {
        List<String> sources = read("client-lib/typescript/src", ".ts");
        for (String module : found(MODULE, List.of(Files.readString(Path.of("../pom.xml"))))) {
            sources.addAll(read(module + "/src/main/java", ".java"));
        }
        List<String> statements =
                sources.stream().flatMap(QuotedMessagesTest::linesWithText).toList();

        assertThat(found(QUOTE, read("docs", ".md")))
                .hasSizeGreaterThan(50)
                .filteredOn(quote -> !stands(quote, statements))
                .isEmpty();
        assertThat(stands("Neither party … can be found", statements)).isFalse();
    }

    private static boolean stands(String quote, List<String> statements) {
        String pattern = Splitter.on('…')
                .trimResults()
                .omitEmptyStrings()
                .splitToStream(quote)
                .map(Pattern::quote)
                .collect(Collectors.joining(".*"));
        return statements.stream().anyMatch(Pattern.compile(pattern).asPredicate());
    }

    /** Joins concatenations, and leaves out comments. */
    private static Stream<String> linesWithText(String source) {
        return source.replaceAll("[\"'`]\\s*\\+\\s*[\"'`]", "")
                .replaceAll("\n\\s*\\+ ", " + ")
                .lines()
                .map(String::strip)
                .filter(line -> !line.startsWith("*") && !line.startsWith("/"))
                .filter(Pattern.compile("[\"'`]").asPredicate());
    }

    private static List<String> found(Pattern pattern, List<String> texts) {
        return texts.stream()
                .flatMap(text -> pattern.matcher(text).results())
                .map(match -> match.group(1))
                .toList();
    }

    private static List<String> read(String folder, String ending) throws IOException {
        List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("..", folder))) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(ending)).toList()) {
                texts.add(Files.readString(file));
            }
        }
        return texts;
    }
}
