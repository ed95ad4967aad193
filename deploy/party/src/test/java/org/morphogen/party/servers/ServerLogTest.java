package org.morphogen.party.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {
    @TempDir
    private Path root;

    @Test
    void aLogKeepsItsNewestLinesInTwoFiles() {
        ServerLog log = new ServerLog(root.resolve("node.log"), 4, _ -> {});

        IntStream.rangeClosed(1, 9).forEach(line -> log.append(Integer.toString(line)));

        assertThat(root.resolve("node.log")).hasContent("9\n");
        assertThat(root.resolve("node.log.1")).hasContent("7\n8\n");
        assertThat(root.toFile().list()).hasSize(2);
    }

    @Test
    void aLogThatCannotBeWrittenSaysSoOnce() {
        List<String> said = new ArrayList<>();
        ServerLog log = new ServerLog(root.resolve("gone/node.log"), 4, said::add);

        log.append("java.io.IOException");
        log.append("\tat somewhere");

        assertThat(said).singleElement().asString().contains("node.log is missing lines");
    }
}
