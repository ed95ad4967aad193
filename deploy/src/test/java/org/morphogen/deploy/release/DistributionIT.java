package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DistributionIT {
    @Test
    @Tag("slow")
    void theSbomShowsTheOneNettyThatRuns() throws IOException {
        List<String> listed = new ObjectMapper()
                .readTree(Path.of("target/bom.json").toFile())
                .get("components")
                .valueStream()
                .map(jar -> jar.get("name").asText() + "-" + jar.get("version").asText())
                .toList();
        List<String> jars = MoreFiles.listFiles(Path.of("target/morphogen/lib")).stream()
                .map(jar -> String.valueOf(jar.getFileName()))
                .filter(jar -> jar.contains("netty"))
                .toList();

        assertThat(jars)
                .allMatch(jar -> listed.stream().anyMatch(jar::startsWith))
                .anyMatch(jar -> jar.contains("boringssl"));
        assertThat(listed).noneMatch(jar -> jar.contains("shaded"));
        assertThat(listed.stream()
                        .filter(jar -> jar.startsWith("netty-") && !jar.contains("tcnative"))
                        .map(jar -> jar.replaceFirst(".*-", ""))
                        .distinct())
                .hasSize(1);
    }
}
