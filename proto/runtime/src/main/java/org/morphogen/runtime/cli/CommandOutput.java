package org.morphogen.runtime.cli;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.PrintWriter;
import java.util.function.Function;

/** Prints the result of a command as text or as JSON. Not thread-safe. */
public final class CommandOutput {
    private static final JsonMapper JSON = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .enable(SerializationFeature.INDENT_OUTPUT)
            // Names from other parties may hold characters that a terminal would act on.
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    private final PrintWriter out;
    private final OutputFormat format;

    /** Creates an output that prints to {@code out}, normally the command line's {@code getOut()}. */
    public CommandOutput(PrintWriter out, OutputFormat format) {
        this.out = out;
        this.format = format;
    }

    /** Prints a command's result, either as JSON or as the text that {@code toText} returns for it. */
    public <T> void print(T data, Function<? super T, String> toText) {
        switch (format) {
            case TEXT -> out.println(toText.apply(data));
            case JSON -> out.println(json(data));
        }
        out.flush();
    }

    private static String json(Object data) {
        try {
            return JSON.writeValueAsString(data);
        } catch (JacksonException e) {
            throw new IllegalStateException("a command's data is always writable", e);
        }
    }
}
