package org.morphogen.placing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.morphogen.addressing.HashSeed;

/**
 * The part {@code rows} of the test vectors of tries: blocks that change a table of bins-512.
 *
 * @param waySeeds seeds of the ways
 * @param firstRows row 0 of each way, when the first item of the last block finds no row
 */
record RowVectors(List<HashSeed> waySeeds, HashSeed tagSeed, List<Block> blocks, List<String> firstRows) {
    private static final String RESOURCE = "/vectors/trie-vectors.json";

    /** What a block does to a key: the contents before and after it, empty if the key is absent. */
    record Edit(String name, Optional<byte[]> before, Optional<byte[]> after) {
        byte[] key() {
            return name.getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * One block.
     *
     * @param edits in ascending order of the keys
     * @param matrix the SHA-256 of all rows after the block, or "full" if an item finds no row
     */
    record Block(List<Edit> edits, int rowsChanged, String matrix) {
        List<ItemEdit> itemEdits() {
            return edits.stream()
                    .map(edit -> new ItemEdit(edit.key(), edit.before, edit.after))
                    .toList();
        }
    }

    static RowVectors load() {
        String file = System.getProperty("trie.vectors");
        try (InputStream in = file == null
                ? RowVectors.class.getResourceAsStream(RESOURCE)
                : Files.newInputStream(Path.of(file).toAbsolutePath())) {
            return read(new ObjectMapper().readTree(in).required("rows"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RowVectors read(JsonNode rows) {
        JsonNode seeds = rows.required("seeds");
        Map<String, byte[]> contents = new HashMap<>();
        List<Block> blocks = new ArrayList<>();
        for (JsonNode block : rows.required("blocks")) {
            List<Edit> edits = new ArrayList<>();
            block.required("edits").forEach(edit -> edits.add(edit(edit, contents)));
            edits.sort(Comparator.comparing(Edit::key, Arrays::compareUnsigned));
            blocks.add(new Block(
                    edits,
                    block.required("rowsChanged").asInt(),
                    block.required("matrix").asText()));
        }
        return new RowVectors(
                texts(seeds.required("ways")).stream().map(HashSeed::parse).toList(),
                HashSeed.parse(seeds.required("tag").asText()),
                blocks,
                texts(rows.required("firstRows")));
    }

    private static Edit edit(JsonNode edit, Map<String, byte[]> contents) {
        String name = edit.required(0).asText();
        int length = edit.required(1).asInt();
        Optional<byte[]> after = length < 0 ? Optional.empty() : Optional.of(content(name, length));
        Optional<byte[]> before =
                Optional.ofNullable(after.isPresent() ? contents.put(name, after.get()) : contents.remove(name));
        return new Edit(name, before, after);
    }

    private static byte[] content(String name, int length) {
        byte[] content = new byte[length];
        for (int i = 0; i < length; i++) {
            content[i] = (byte) (7 * length + 31 * name.length() + i);
        }
        return content;
    }

    private static List<String> texts(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }
}
