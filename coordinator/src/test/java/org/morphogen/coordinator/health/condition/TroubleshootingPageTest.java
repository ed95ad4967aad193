package org.morphogen.coordinator.health.condition;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.Problem;

class TroubleshootingPageTest {
    @Test
    void everyProblemAndWarningHasARow() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../docs/operating/troubleshooting.md")).stream()
                .filter(line -> line.startsWith("| "))
                .flatMap(line -> Stream.of(line.split("\\|", -1)[1].strip().split(", ")))
                .toList();

        assertThat(Stream.of(Problem.Kind.getDescriptor(), PartyWarning.Kind.getDescriptor())
                        .flatMap(kinds -> kinds.getValues().stream())
                        .filter(kind -> kind.getNumber() > 0)
                        .map(kind -> kind.getName()))
                .isSubsetOf(rows);
    }
}
