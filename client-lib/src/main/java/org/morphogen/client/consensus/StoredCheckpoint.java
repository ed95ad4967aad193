package org.morphogen.client.consensus;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * A finalized checkpoint, with the one from which the light client came to it. Release 0.6.0 stored the root alone.
 *
 * @param origin the checkpoint of the first start; unknown for all that descend from one of release 0.6.0
 * @param isOriginTrusted whether the consensus client named the origin, and not the user
 */
record StoredCheckpoint(Bytes32 root, Optional<Long> slot, Optional<Bytes32> origin, boolean isOriginTrusted) {
    static final int MAX_BYTES = 1024;
    private static final ObjectMapper JSON = new ObjectMapper();

    static StoredCheckpoint first(Bytes32 root, boolean isTrusted) {
        return new StoredCheckpoint(root, Optional.empty(), Optional.of(root), isTrusted);
    }

    /** Returns the checkpoint in a stored text; empty if that is damaged. */
    static Optional<StoredCheckpoint> parse(String text) {
        try {
            if (text.startsWith("0x")) {
                return Optional.of(
                        new StoredCheckpoint(Bytes32.parse(text.strip()), Optional.empty(), Optional.empty(), false));
            }
            JsonNode json = JSON.readTree(text);
            long slot = json.path("slot").isInt() ? json.path("slot").asLong() : -1;
            if (slot < 0 || !json.path("isOriginTrusted").isBoolean()) {
                return Optional.empty();
            }
            return Optional.of(new StoredCheckpoint(
                    Bytes32.parse(json.path("root").asText()),
                    Optional.of(slot),
                    Optional.ofNullable(json.get("origin")).map(origin -> Bytes32.parse(origin.asText())),
                    json.path("isOriginTrusted").asBoolean()));
        } catch (JacksonException | MorphogenException e) {
            return Optional.empty();
        }
    }

    StoredCheckpoint movedTo(BeaconHeader finalized) {
        return new StoredCheckpoint(finalized.root(), Optional.of(finalized.slot()), origin, isOriginTrusted);
    }

    /** Returns this checkpoint once the user has named its origin. */
    StoredCheckpoint confirmed() {
        return new StoredCheckpoint(root, slot, origin, false);
    }

    String text() {
        ObjectNode json = JSON.createObjectNode().put("root", root.toString());
        slot.ifPresent(number -> json.put("slot", number));
        origin.ifPresent(first -> json.put("origin", first.toString()));
        return json.put("isOriginTrusted", isOriginTrusted) + "\n";
    }
}
