package org.morphogen.coordinator.feed.rpc;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.transport.http.PrintableText;

/** Reads an execution client's reply to a batch of JSON-RPC calls whose results have the same type. Not thread-safe. */
public final class RpcReplyReader<T> {
    private final List<@Nullable RpcAnswer<T>> answers;
    private final ResultReader<T> results;

    /**
     * Reads the result of a call from JSON. The parser is at the result's first token, and must be at its last one
     * afterwards.
     */
    public interface ResultReader<T> {
        T read(JsonParser parser) throws IOException;
    }

    private RpcReplyReader(int calls, ResultReader<T> results) {
        this.answers = new ArrayList<>(Collections.nCopies(calls, null));
        this.results = results;
    }

    /** Reads a reply and returns the execution client's answers, in the order of the calls. */
    static <T> List<RpcAnswer<T>> read(InputStream in, int calls, ResultReader<T> results) throws IOException {
        try (JsonParser parser = Json.FACTORY.createParser(in)) {
            RpcReplyReader<T> reader = new RpcReplyReader<>(calls, results);
            if (parser.nextToken() == JsonToken.START_ARRAY) {
                Json.array("reply", parser, () -> reader.answer(parser, false));
            } else {
                reader.answer(parser, true);
            }
            if (parser.nextToken() != null) {
                throw new InvalidJsonException("reply: has trailing data");
            }
            return reader.all();
        }
    }

    private void answer(JsonParser parser, boolean alone) throws IOException {
        Fields fields = new Fields(parser);
        Json.object("reply", parser, fields::read);
        RpcAnswer<T> answer = fields.answer();
        boolean ofAll = alone && fields.id < 0 && answer instanceof RpcAnswer.Refusal<T>;
        if (ofAll) {
            // Takes this error as the answer to every call. An execution client that does not accept the batch answers
            // with a single error without an id.
            Collections.fill(answers, answer);
        } else if (fields.id < 0 || fields.id >= answers.size() || answers.get(fields.id) != null) {
            throw new InvalidJsonException("reply: an id is missing, unknown or duplicated");
        } else {
            answers.set(fields.id, answer);
        }
    }

    private List<RpcAnswer<T>> all() throws InvalidJsonException {
        List<RpcAnswer<T>> all = new ArrayList<>();
        for (@Nullable RpcAnswer<T> answer : answers) {
            if (answer == null) {
                throw new InvalidJsonException("reply: lacks the answer to one of " + answers.size() + " calls");
            }
            all.add(answer);
        }
        return all;
    }

    /** Reads the JSON fields of the answer to one call, which may come in any order. */
    private final class Fields {
        private final JsonParser parser;
        private int id = -1;
        private @Nullable RpcAnswer<T> answer;

        Fields(JsonParser parser) {
            this.parser = parser;
        }

        void read(String name) throws IOException {
            switch (name) {
                case "id" -> id = parser.currentToken() == JsonToken.VALUE_NUMBER_INT ? parser.getIntValue() : -1;
                case "result" -> set(new RpcAnswer.Result<>(results.read(parser)));
                case "error" -> {
                    if (parser.currentToken() != JsonToken.VALUE_NULL) {
                        RefusalFields refusal = new RefusalFields(parser);
                        Json.object(name, parser, refusal::read);
                        set(new RpcAnswer.Refusal<>(refusal.code, refusal.message));
                    }
                }
                default -> parser.skipChildren();
            }
        }

        RpcAnswer<T> answer() throws InvalidJsonException {
            if (answer == null) {
                throw new InvalidJsonException("reply: has neither result nor error");
            }
            return answer;
        }

        private void set(RpcAnswer<T> found) throws InvalidJsonException {
            Json.once("reply: result or error", answer != null);
            answer = found;
        }
    }

    private static final class RefusalFields {
        private final JsonParser parser;
        private long code;
        private String message = "";

        RefusalFields(JsonParser parser) {
            this.parser = parser;
        }

        void read(String name) throws IOException {
            switch (name) {
                case "code" -> code = parser.currentToken() == JsonToken.VALUE_NUMBER_INT ? parser.getLongValue() : 0;
                case "message" -> message = PrintableText.of(Json.text("error.message", parser));
                default -> parser.skipChildren();
            }
        }
    }
}
