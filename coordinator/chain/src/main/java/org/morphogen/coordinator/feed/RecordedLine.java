package org.morphogen.coordinator.feed;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.morphogen.hash.Bytes32;

/** Reads what one recorded block changed, JSON field by field; {@link RecordedFeed} has the form. */
final class RecordedLine {
    private final BlockHeaderReader header;
    private final JsonParser parser;
    private @Nullable BlockTrace trace;
    private @Nullable Map<SlotKey, Bytes32> slots;
    private @Nullable List<ContractCode> codes;

    private RecordedLine(JsonParser parser) {
        this.header = new BlockHeaderReader(parser);
        this.parser = parser;
    }

    /** Reads a line to its end, which must hold nothing but the block. The parser is at its first token. */
    static BlockChanges read(JsonParser parser) throws IOException {
        RecordedLine line = new RecordedLine(parser);
        Json.object("block", parser, line::read);
        if (parser.nextToken() != null) {
            throw new InvalidJsonException("has more than one JSON object");
        }
        return line.changes();
    }

    private void read(String name) throws IOException {
        switch (name) {
            case "diffs", "trace" -> {
                Json.once(name, trace != null);
                trace = BlockTrace.read(parser);
            }
            case "slots" -> {
                Json.once(name, slots != null);
                slots = StorageSlotReader.read(name, parser);
            }
            case "codes" -> {
                Json.once(name, codes != null);
                codes = codes(name);
            }
            default -> header.read(name);
        }
    }

    private BlockChanges changes() throws InvalidJsonException {
        if (trace == null) {
            throw new InvalidJsonException("diffs: is missing");
        }
        return trace.diffs()
                .changes(
                        header.header(),
                        new StateOverrides(
                                Map.of(), slots == null ? Map.of() : slots, codes == null ? List.of() : codes));
    }

    private List<ContractCode> codes(String path) throws IOException {
        List<ContractCode> read = new ArrayList<>();
        Json.array(path, parser, () -> read.add(ContractCode.of(Hex.bytes(path, Json.text(path, parser)))));
        return read;
    }
}
