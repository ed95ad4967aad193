package org.morphogen.client.consensus;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/** The vectors that both light clients replay; the README beside them has their forms. */
final class Vectors {
    static final ObjectMapper JSON = new ObjectMapper();
    static final Path FOLDER = Path.of("../proto/src/test/resources/vectors/light-client");
    static final JsonNode STORIES = read(FOLDER.resolve("stories.json.gz"));
    /** No network has this id built in. */
    static final long CHAIN_ID = 1337;

    private Vectors() {}

    static JsonNode read(Path file) {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return JSON.readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static JsonNode story(String name) {
        return STORIES.path("stories")
                .valueStream()
                .filter(story -> story.path("name").asText().startsWith(name))
                .findFirst()
                .orElseThrow();
    }
}
