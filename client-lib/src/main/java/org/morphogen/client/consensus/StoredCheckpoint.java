package org.morphogen.client.consensus;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * A finalized checkpoint, with the one from which the light client came to it. Its text has two lines of JSON, so that
 * the checkpoint survives the truncation of its bootstrap. Release 0.7.0 writes and reads only the first, and release
 * 0.6.0 stored the root alone.
 *
 * @param origin the checkpoint of the first start; unknown for all that descend from one of release 0.6.0
 * @param isOriginTrusted whether the consensus client named the origin, and not the user
 */
record StoredCheckpoint(
        Bytes32 root,
        Optional<Long> slot,
        Optional<Bytes32> origin,
        boolean isOriginTrusted,
        Optional<Bootstrap> bootstrap) {
    /** Enough for the largest committee that a config may have. */
    static final int MAX_BYTES = 512 << 10;

    private static final ObjectMapper JSON = new ObjectMapper();

    static StoredCheckpoint first(Bytes32 root, boolean isTrusted) {
        return new StoredCheckpoint(root, Optional.empty(), Optional.of(root), isTrusted, Optional.empty());
    }

    /** Returns as much of a stored text as is intact, and calls {@code onDamage} unless that is all of it. */
    static Optional<StoredCheckpoint> parse(String text, BeaconChain chain, Runnable onDamage) {
        Optional<StoredCheckpoint> intact = Optional.empty();
        try (JsonParser lines = JSON.createParser(text)) {
            if (text.startsWith("0x")) {
                return Optional.of(new StoredCheckpoint(
                        Bytes32.parse(text.strip()), Optional.empty(), Optional.empty(), false, Optional.empty()));
            }
            StoredCheckpoint bare = ofFirstLine(lines.nextToken() == null ? JSON.missingNode() : JSON.readTree(lines));
            intact = Optional.of(bare);
            if (lines.nextToken() != null) {
                Message stored = Message.of(JSON.readTree(lines));
                return Optional.of(
                        bare.movedTo(Bootstrap.fromStored(stored, bare.root, bare.slot.orElseThrow(), chain)));
            }
        } catch (IOException | SyncException | MorphogenException e) {
            onDamage.run();
        }
        return intact;
    }

    private static StoredCheckpoint ofFirstLine(JsonNode json) throws IOException {
        long slot = json.path("slot").isInt() ? json.path("slot").asLong() : -1;
        if (slot < 0 || !json.path("isOriginTrusted").isBoolean()) {
            throw new IOException("a field is missing or malformed");
        }
        return new StoredCheckpoint(
                Bytes32.parse(json.path("root").asText()),
                Optional.of(slot),
                Optional.ofNullable(json.get("origin")).map(origin -> Bytes32.parse(origin.asText())),
                json.path("isOriginTrusted").asBoolean(),
                Optional.empty());
    }

    StoredCheckpoint movedTo(Bootstrap verified) {
        BeaconHeader header = verified.header();
        return new StoredCheckpoint(
                header.root(), Optional.of(header.slot()), origin, isOriginTrusted, Optional.of(verified));
    }

    /** Returns this checkpoint once the user has named its origin. */
    StoredCheckpoint confirmed() {
        return new StoredCheckpoint(root, slot, origin, false, bootstrap);
    }

    String text(BeaconChain chain) {
        return firstLine() + bootstrap.map(one -> one.toStored(chain) + "\n").orElse("");
    }

    String firstLine() {
        ObjectNode json = JSON.createObjectNode().put("root", root.toString());
        slot.ifPresent(number -> json.put("slot", number));
        origin.ifPresent(first -> json.put("origin", first.toString()));
        return json.put("isOriginTrusted", isOriginTrusted) + "\n";
    }
}
