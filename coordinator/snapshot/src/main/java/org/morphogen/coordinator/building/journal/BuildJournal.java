package org.morphogen.coordinator.building.journal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The finished steps of a build, with their results, in a file that survives a crash: a line for each step, with its name,
 * a tab, and its result as JSON. A last line without an end, which a crash has left, does not count. Of several lines for
 * one step the last one counts. Thread-safe.
 */
public final class BuildJournal implements Closeable {
    private static final JsonMapper JSON =
            JsonMapper.builder().addModule(new Jdk8Module()).build();

    private final FileChannel channel;
    private final Map<String, String> results = new HashMap<>();

    /** Opens a journal; creates it if it does not exist. */
    public BuildJournal(Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        int end = text.lastIndexOf('\n') + 1;
        text.substring(0, end).lines().forEach(line -> {
            int tab = line.indexOf('\t');
            results.put(line.substring(0, tab), line.substring(tab + 1));
        });
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        channel.truncate(text.substring(0, end).getBytes(StandardCharsets.UTF_8).length);
        channel.position(channel.size());
    }

    /** Returns whether the journal in a file has a finished step; false if there is no such file. */
    public static boolean hasSteps(Path file) {
        return file.toFile().length() > 0;
    }

    /** Returns the result of a step if the step is done. */
    public synchronized <T> Optional<T> find(String step, Class<T> type) {
        return Optional.ofNullable(results.get(step)).map(json -> {
            try {
                return JSON.readValue(json, type);
            } catch (JsonProcessingException e) {
                throw new IllegalStateException("a build's journal has an unusable line", e);
            }
        });
    }

    /** Writes that a step is done. What the step has written must be safe on disk by then. */
    public synchronized void done(String step, Object result) throws IOException {
        write(step, JSON.writeValueAsString(result));
    }

    /** Writes that a step is not done any more. Call this before its files are replaced. */
    public synchronized void undo(String step) throws IOException {
        write(step, "null");
    }

    private void write(String step, String json) throws IOException {
        ByteBuffer line = ByteBuffer.wrap((step + '\t' + json + '\n').getBytes(StandardCharsets.UTF_8));
        while (line.hasRemaining()) {
            channel.write(line);
        }
        channel.force(true);
        results.put(step, json);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
