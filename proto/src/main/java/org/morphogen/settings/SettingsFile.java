package org.morphogen.settings;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;

/**
 * Reads a YAML file into a settings record. Reports all mistakes at once: unknown keys with the nearest known one,
 * missing keys, values of the wrong form, and values that the records' constructors reject. Relative paths in the file
 * start from the file's folder.
 */
public final class SettingsFile {
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Settings that are copied from a web page may have such spaces, which YAML takes for letters. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("(?m)^ *+(?:\\w++:|-)?\\u00a0");

    private SettingsFile() {}

    /**
     * The settings of a file.
     *
     * @param inForce every value, with where it comes from
     */
    public record Loaded<T extends Record>(T settings, List<SettingInForce> inForce) {}

    /** Reads the settings in {@code file}; fails with SETTINGS_INVALID and lists every mistake in the message. */
    public static <T extends Record> T load(Path file, Class<T> type) {
        return explain(file, type, System.getenv()).settings();
    }

    /** Reads the settings like {@link #load}, with these environment variables, and says where each value comes from. */
    public static <T extends Record> Loaded<T> explain(Path file, Class<T> type, Map<String, String> environment) {
        return explain(file, type, environment, reading -> reading.hasOnlyFormerFiles(""));
    }

    /** As above; {@code keepsFormer} is asked about each value that earlier releases read otherwise. */
    public static <T extends Record> Loaded<T> explain(
            Path file, Class<T> type, Map<String, String> environment, Predicate<FormerReading> keepsFormer) {
        Path folder = file.toAbsolutePath().getParent();
        List<String> mistakes = new ArrayList<>();
        RecordBinder binder = new RecordBinder(
                new ValueReader(folder == null ? Path.of("/") : folder, environment, keepsFormer), mistakes);
        Object bound = binder.bind(parse(file), type, "");
        if (!mistakes.isEmpty() || bound instanceof RecordBinder.Mistake) {
            throw FailureReason.SETTINGS_INVALID.because(file + ":\n  " + String.join("\n  ", mistakes) + "\n");
        }
        return new Loaded<>(type.cast(bound), binder.inForce());
    }

    /** Returns the keys at the top of a settings file. */
    public static Set<String> keys(Path file) {
        Set<String> keys = new LinkedHashSet<>();
        parse(file).fieldNames().forEachRemaining(keys::add);
        return keys;
    }

    private static void requireOrdinarySpaces(Path file, String text) {
        Matcher space = NO_BREAK_SPACE.matcher(text);
        if (space.find()) {
            long line = text.substring(0, space.end()).lines().count();
            throw FailureReason.SETTINGS_INVALID.because(
                    file + ": line " + line + " has a no-break space (U+00A0); replace it with an ordinary space.");
        }
    }

    /** Rejects YAML aliases (such as {@code *name}), since Jackson would read an alias as a text with its name. */
    private static void requireNoAliases(Path file, String text) throws IOException {
        try (YAMLParser parser = YAML.getFactory().createParser(text)) {
            while (parser.nextToken() != null) {
                if (parser.isCurrentAlias()) {
                    throw FailureReason.SETTINGS_INVALID.because(file + ": '*" + parser.getText() + "' in line "
                            + parser.currentTokenLocation().getLineNr()
                            + ": YAML aliases are not supported; write the value out.");
                }
            }
        }
    }

    private static JsonNode parse(Path file) {
        try {
            String text = TextFile.read(file, 1);
            requireOrdinarySpaces(file, text);
            requireNoAliases(file, text);
            JsonNode root = YAML.readTree(text);
            if (root == null || root.isMissingNode() || root.isNull()) {
                return JsonNodeFactory.instance.objectNode();
            }
            try (YAMLParser parser = YAML.getFactory().createParser(text)) {
                parser.nextToken();
                return TypedText.restore(root, parser);
            }
        } catch (JacksonException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because(file + " is not YAML: " + e.getOriginalMessage() + line(e) + ".")
                    .causedBy(e);
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("Cannot read the settings file " + file + ": " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    private static String line(JacksonException e) {
        JsonLocation location = e.getLocation();
        return location == null ? "" : " (line " + location.getLineNr() + ")";
    }
}
