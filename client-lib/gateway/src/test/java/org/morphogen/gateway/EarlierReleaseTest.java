package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.gateway.disk.UrlSecret;

/** The gateway goes on with the folder of each earlier release. The provider's test of the same name reads the same records. */
class EarlierReleaseTest {
    @ParameterizedTest
    @CsvSource({
        "0.4.0,earlier-release",
        "0.5.0,earlier-release",
        "0.5.0,earlier-public-code",
        "0.5.0,earlier-default-id"
    })
    void knowsWhatWasReadAndSent(String release, String name, @TempDir Path folder) throws IOException {
        JsonNode record = Story.read(Story.VECTORS.resolve("../../releases/" + release + "-wallets.json"))
                .path("gateway");
        for (Map.Entry<String, JsonNode> file : record.path("files").properties()) {
            Files.createDirectories(folder.resolve(file.getKey()).resolveSibling(""));
            Files.writeString(folder.resolve(file.getKey()), file.getValue().asText(), StandardCharsets.ISO_8859_1);
        }
        String text = Files.readString(Story.VECTORS.resolve(name + ".json"));
        for (String path : List.of(
                "head",
                "call",
                "call/to",
                "code",
                "receipt",
                "receipt/transactionHash",
                "pending",
                "pending/hash",
                "pending/from")) {
            text = text.replace("\"$" + path + "\"", record.at("/" + path).toString());
        }
        JsonNode plan = new ObjectMapper().readTree(text);

        try (Story story = new Story(plan, folder)) {
            plan.path("steps").forEach(story::play);
        }
        assertThat(record.path("url").asText()).endsWith("/" + UrlSecret.in(folder));
    }
}
