package org.morphogen.gateway.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.morphogen.gateway.disk.PrivateFolder;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The user's history: which contracts and selectors were called, and which leaves the last requests read. Secret; thread-safe. */
final class RememberedReads {
    private static final Logger LOG = LoggerFactory.getLogger(RememberedReads.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_TARGETS = 4096;
    private static final int MAX_REQUESTS = 256;
    private static final int MAX_LEAVES = 16_384;
    private static final long MAX_FILE_BYTES = 8 << 20;

    private final Optional<Path> file;
    private final Set<Bytes32> targets = Collections.newSetFromMap(new RecentEntries<>(MAX_TARGETS));
    private final SequencedMap<Bytes32, List<Leaf>> reads = new LinkedHashMap<>();
    private final Object writing = new Object();
    private boolean hasChanged;

    /** Reads the file, if there is one. What cannot be read only costs time: those calls are new again. */
    RememberedReads(Optional<Path> file) {
        this.file = file;
        try {
            if (file.isPresent() && Files.exists(file.get())) {
                read(file.get());
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "{} cannot be read, so all calls count as new: {}",
                    file.orElseThrow(),
                    e.getClass().getSimpleName());
        }
    }

    private void read(Path from) throws IOException {
        if (Files.size(from) > MAX_FILE_BYTES) {
            throw new IOException("too long");
        }
        JsonNode json = JSON.readTree(Files.readAllBytes(from));
        json.required("targets").forEach(target -> targets.add(Hex.hash(target)));
        for (Map.Entry<String, JsonNode> entry : json.required("reads").properties()) {
            keep(
                    Hex.hash(TextNode.valueOf(entry.getKey())),
                    entry.getValue()
                            .valueStream()
                            .map(name -> Leaf.parse(name.asText()))
                            .toList());
        }
    }

    synchronized boolean isNew(CallProfile request) {
        return !targets.containsAll(request.targets());
    }

    /** Returns what a request read last time. */
    synchronized List<Leaf> of(CallProfile request) {
        return reads.getOrDefault(request.key(), List.of());
    }

    /** Returns what the last requests read, newest first. */
    synchronized List<Leaf> newest(int most) {
        return reads.sequencedValues().reversed().stream()
                .flatMap(List::stream)
                .limit(most)
                .toList();
    }

    /** Notes a request that has come to its end. */
    synchronized void add(CallProfile request, List<Leaf> leaves) {
        hasChanged |= targets.addAll(request.targets()) || !leaves.equals(of(request));
        keep(request.key(), leaves);
    }

    private void keep(Bytes32 key, List<Leaf> leaves) {
        reads.putLast(key, leaves);
        while (reads.size() > MAX_REQUESTS
                || reads.values().stream().mapToInt(List::size).sum() > MAX_LEAVES) {
            reads.pollFirstEntry();
        }
    }

    /** Writes the file if anything has changed. */
    void save() {
        synchronized (writing) {
            Optional<ObjectNode> changed = takeChanged();
            try {
                if (file.isPresent() && changed.isPresent()) {
                    PrivateFolder.write(file.get(), JSON.writeValueAsBytes(changed.get()));
                }
            } catch (IOException e) {
                LOG.warn(
                        "{} cannot be written: {}",
                        file.orElseThrow(),
                        e.getClass().getSimpleName());
            }
        }
    }

    private synchronized Optional<ObjectNode> takeChanged() {
        if (!hasChanged) {
            return Optional.empty();
        }
        hasChanged = false;
        ObjectNode json = JSON.createObjectNode();
        ArrayNode called = json.putArray("targets");
        targets.forEach(target -> called.add(target.toString()));
        ObjectNode read = json.putObject("reads");
        reads.forEach((key, leaves) -> leaves.stream().map(Leaf::name).forEach(read.putArray(key.toString())::add));
        return Optional.of(json);
    }
}
