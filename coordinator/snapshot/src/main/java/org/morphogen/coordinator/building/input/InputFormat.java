package org.morphogen.coordinator.building.input;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.http.PrintableText;

/** The file formats from which a table can be built. Files in any format may be compressed with gzip. */
public enum InputFormat {
    /** Comma-separated values; the first line names the columns. */
    CSV("csv", ".*\\.csv"),
    /** One JSON object on each line. */
    JSON_LINES("jsonl", ".*\\.(jsonl|ndjson)");

    private static final String GZIP_EXTENSION = ".gz";

    private final String text;
    private final String fileNamePattern;

    InputFormat(String text, String fileNamePattern) {
        this.text = text;
        this.fileNamePattern = fileNamePattern;
    }

    /** Returns the name of the format on the command line and in manifests. */
    public String text() {
        return text;
    }

    /** Returns the format of that name; fails with SETTINGS_INVALID for an unknown name. */
    public static InputFormat named(String text) {
        return Arrays.stream(values())
                .filter(format -> format.text.equals(text))
                .findFirst()
                .orElseThrow(() -> invalid("format: '" + PrintableText.of(text) + "' is not one of " + names() + "."));
    }

    /** Derives the format from the extension of a file name; fails with SETTINGS_INVALID for an unknown extension. */
    public static InputFormat guess(String fileName) {
        String lower = fileName.toLowerCase(Locale.ROOT);
        String name =
                lower.endsWith(GZIP_EXTENSION) ? lower.substring(0, lower.length() - GZIP_EXTENSION.length()) : lower;
        return Arrays.stream(values())
                .filter(format -> name.matches(format.fileNamePattern))
                .findFirst()
                .orElseThrow(() -> invalid(
                        "format: unknown extension of " + fileName + "; set one of " + names() + " with --format."));
    }

    TableEntryReader reader() {
        return switch (this) {
            case CSV -> new CsvReader();
            case JSON_LINES -> new JsonLinesReader();
        };
    }

    private static String names() {
        return Arrays.stream(values()).map(InputFormat::text).collect(Collectors.joining(", "));
    }

    private static MorphogenException invalid(String message) {
        return FailureReason.SETTINGS_INVALID.because(message);
    }
}
