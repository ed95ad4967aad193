package org.morphogen.coordinator.feed.trace;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * Finds the target of each creation in a block; geth's prestate tracer leaves some created accounts out. The call tracer would
 * tell them, but it repeats the input of every call, which a valid block can make larger than the client's memory. So it is
 * only for clients that run no scripts. Not thread-safe.
 */
public final class CreationTracer {
    private static final String RESULT =
            "fault:function(){},result:function(c){return {type:c.type,to:toHex(c.to),calls:this.made}}";

    /** Quick, unless a transaction makes many calls with long inputs: geth copies each for the script. */
    private static final String BY_FRAMES = "{made:[],exit:function(){},enter:function(f){"
            + "if(f.getType().indexOf('CREATE')==0)this.made.push({type:'CREATE',to:toHex(f.getTo())})}," + RESULT
            + "}";

    /** Slow for a transaction of many cheap opcodes. Reads each new address from the stack, at its creator's next step. */
    private static final String BY_STEPS = "{made:[],open:[],step:function(l){var o=this.open;"
            + "while(o.length&&l.getDepth()<=o[o.length-1])if(o.pop()==l.getDepth()&&!l.stack.peek(0).isZero())"
            + "this.made.push({type:'CREATE',to:'0x'+(Array(40).join('0')+l.stack.peek(0).toString(16)).slice(-40)});"
            + "var p=l.op.toNumber();if(p==240||p==245)o.push(l.getDepth())}," + RESULT + "}";

    private static final String QUICK = script(BY_FRAMES, 2);

    /**
     * For a transaction that is too slow for that. Its gas (EIP-7825) can make either of these take 40 s, but not both half as
     * long. The first ends before geth would end the request.
     */
    private static final List<String> PATIENT = List.of(script(BY_STEPS, 25), script(BY_FRAMES, 60));

    private static final String CALLS = "{\"tracer\":\"callTracer\"," + RpcCall.TIMEOUT + "}";

    private final EthereumNodeConnection node;
    private final BlockTracing tracing;
    private boolean runsScripts;

    public CreationTracer(EthereumNodeConnection node, BlockTracing tracing) {
        this.node = node;
        this.tracing = tracing;
    }

    private static String script(String source, int secondsForATransaction) {
        return "{\"timeout\":\"" + secondsForATransaction + "s\",\"tracer\":\"" + source + "\"}";
    }

    /** Probes with an empty call, so that no block can make a client appear not to support scripts. */
    public boolean runsScripts() throws InterruptedException {
        runsScripts = runsScripts
                || node.ask(
                                new RpcCall(
                                        "debug_traceCall",
                                        "[{\"to\":\"0x" + "0".repeat(2 * AccountAddress.LENGTH) + "\"},\"latest\","
                                                + QUICK + "]"),
                                Frames::ofTransaction)
                        .result()
                        .filter(Frames::isWhole)
                        .isPresent();
        return runsScripts;
    }

    /**
     * Returns the targets, maybe with those of creations that failed; empty if the client runs no scripts and its call tracer
     * fails. Fails with UNAVAILABLE if a script does.
     */
    Optional<Set<AccountAddress>> created(BlockHeader header) throws InterruptedException {
        if (!runsScripts()) {
            return trace(header, CALLS).filter(Frames::isWhole).map(frames -> frames.created);
        }
        Optional<Frames> quick = trace(header, QUICK)
                .filter(frames -> frames.traced.size() == header.transactions().size());
        Set<AccountAddress> created =
                new HashSet<>(quick.map(frames -> frames.created).orElse(Set.of()));
        for (int i = 0; i < header.transactions().size(); i++) {
            if (quick.isEmpty() || !quick.get().traced.get(i)) {
                created.addAll(patiently(header, header.transactions().get(i)));
            }
        }
        return Optional.of(created);
    }

    /** Returns empty if the client refuses, or its reply is too long. */
    private Optional<Frames> trace(BlockHeader header, String tracer) throws InterruptedException {
        try {
            return tracing.trace(List.of(header), tracer, Frames::ofBlock)
                    .getFirst()
                    .result();
        } catch (MorphogenException e) {
            if (e.getCause() instanceof InvalidJsonException || e.getCause() instanceof JacksonException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Set<AccountAddress> patiently(BlockHeader header, Bytes32 transaction) throws InterruptedException {
        String why = "";
        for (String tracer : PATIENT) {
            switch (node.ask(
                    new RpcCall("debug_traceTransaction", "[\"" + transaction + "\"," + tracer + "]"),
                    Frames::ofTransaction)) {
                case RpcAnswer.Result<Frames>(Frames frames)
                when frames.isWhole() -> {
                    return frames.created;
                }
                case RpcAnswer.Result<Frames> _ -> why = "";
                case RpcAnswer.Refusal<Frames> refusal -> why = ", with " + refusal.explained();
            }
        }
        throw node.unavailable(
                "failed to trace contract creations in block " + header.block().number() + why,
                "If it took too long, raise geth's WriteTimeout to 60 s.",
                null);
    }

    /** Reads the call frames of a block's transactions. */
    private static final class Frames {
        private final JsonParser parser;
        private final Set<AccountAddress> created = new HashSet<>();

        /** For each transaction, whether it was traced. */
        private final List<Boolean> traced = new ArrayList<>();

        private Frames(JsonParser parser) {
            this.parser = parser;
        }

        static Frames ofBlock(JsonParser parser) throws IOException {
            Frames frames = new Frames(parser);
            Json.array("calls", parser, frames::transaction);
            return frames;
        }

        static Frames ofTransaction(JsonParser parser) throws IOException {
            Frames frames = new Frames(parser);
            frames.transaction();
            return frames;
        }

        boolean isWhole() {
            return !traced.contains(false);
        }

        private void transaction() throws IOException {
            if (traced.size() == Json.MAX_ENTRIES) {
                throw new InvalidJsonException("calls: more than " + traced.size() + " transactions");
            }
            traced.add(frame());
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
                created.add(JsonHex.address("to", to));
            }
            if (created.size() > Json.MAX_ENTRIES) {
                throw new InvalidJsonException("calls: more than " + Json.MAX_ENTRIES + " creations");
            }
            return fields.containsKey("type");
        }
    }
}
