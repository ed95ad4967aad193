package org.morphogen.coordinator.feed;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the target of each creation in a block, whether it succeeded or not. geth's prestate tracer leaves some created
 * accounts out. Not thread-safe.
 */
final class CreationTracer {
    /**
     * Comes before the call tracer, which repeats the input of every call: a valid block can make that larger than the
     * client's memory. Answers in the same form.
     */
    private static final String SCRIPT = "{\"tracer\":\"{made:[],fault:function(){},exit:function(){},"
            + "enter:function(f){if(f.getType().indexOf('CREATE')==0)this.made.push({type:'CREATE',to:toHex(f.getTo())})},"
            + "result:function(c){return {type:c.type,to:toHex(c.to),calls:this.made}}}\"," + RpcCall.TIMEOUT + "}";

    private static final String CALLS = "{\"tracer\":\"callTracer\"," + RpcCall.TIMEOUT + "}";

    private final BlockTracing tracing;
    private boolean runsScripts;

    CreationTracer(BlockTracing tracing) {
        this.tracing = tracing;
    }

    /** Returns the targets; empty if the client refuses to tell them. */
    Optional<Set<AccountAddress>> created(BlockHeader header) throws InterruptedException {
        Optional<Set<AccountAddress>> created = trace(header, SCRIPT);
        runsScripts |= created.isPresent();
        return runsScripts ? created : trace(header, CALLS);
    }

    private Optional<Set<AccountAddress>> trace(BlockHeader header, String tracer) throws InterruptedException {
        return tracing.trace(List.of(header), tracer, parser -> new Frames(parser).read())
                .getFirst()
                .result()
                .flatMap(Function.identity());
    }

    /** Reads the call frames of a block's transactions. */
    private static final class Frames {
        private final JsonParser parser;
        private final Set<AccountAddress> created = new HashSet<>();
        private boolean failed;

        Frames(JsonParser parser) {
            this.parser = parser;
        }

        Optional<Set<AccountAddress>> read() throws IOException {
            Json.array("calls", parser, () -> failed |= !frame());
            return failed ? Optional.empty() : Optional.of(created);
        }

        /** Reads a frame, bare or as the {@code result} of a transaction; returns false for anything else. */
        private boolean frame() throws IOException {
            Map<String, String> fields = new HashMap<>();
            Json.object("calls", parser, name -> {
                switch (parser.currentToken() == JsonToken.VALUE_NULL ? "" : name) {
                    case "type", "to" -> fields.put(name, Json.text(name, parser));
                    case "calls" -> Json.array(name, parser, this::frame);
                    case "result" -> {
                        if (frame()) {
                            fields.put("type", "");
                        }
                    }
                    default -> parser.skipChildren();
                }
            });
            @Nullable String to = fields.get("to");
            if (to != null && fields.getOrDefault("type", "").startsWith("CREATE")) {
                created.add(Hex.address("to", to));
            }
            if (created.size() > TransactionDiffReader.MAX_ENTRIES) {
                throw new InvalidJsonException("calls: more than " + TransactionDiffReader.MAX_ENTRIES + " creations");
            }
            return fields.containsKey("type");
        }
    }
}
