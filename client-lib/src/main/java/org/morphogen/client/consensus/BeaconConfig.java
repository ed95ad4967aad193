package org.morphogen.client.consensus;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.settings.TextFile;
import org.morphogen.transport.http.PrintableText;

/**
 * The keys of a beacon chain's config.yaml, with their values as text. Methods throw IllegalArgumentException with a
 * clause that names the key.
 */
record BeaconConfig(Map<String, String> keys) {
    static final String EPOCH_SUFFIX = "_FORK_EPOCH";
    /** The specification writes 2^64 - 1 for a fork without a date. No chain reaches this epoch either. */
    private static final BigInteger NEVER = BigInteger.ONE.shiftLeft(40);

    BeaconConfig {
        keys = Map.copyOf(keys);
    }

    static BeaconConfig of(JsonNode object) {
        Map<String, String> keys = new HashMap<>();
        object.properties().forEach(key -> keys.put(key.getKey(), key.getValue().asText()));
        return new BeaconConfig(keys);
    }

    /** Reads YAML or JSON token by token, since a tree would turn a fork's version into a number. */
    static BeaconConfig read(Path file) throws IOException {
        String text = TextFile.read(file, 1);
        JsonFactory format = text.stripLeading().startsWith("{") ? new JsonFactory() : new YAMLFactory();
        Map<String, String> keys = new HashMap<>();
        try (JsonParser parser = format.createParser(text)) {
            parser.enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION.mappedFeature());
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("it has no lines of the form KEY: VALUE");
            }
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String key = parser.currentName();
                parser.nextToken();
                keys.put(key, parser.getText().strip());
                parser.skipChildren();
            }
            if (parser.nextToken() != null) {
                throw new IOException("it has more than one document");
            }
        } catch (JacksonException e) {
            String line = e.getLocation() == null
                    ? ""
                    : " near line " + e.getLocation().getLineNr();
            throw new IOException("it is not YAML or JSON" + line + ": " + PrintableText.of(e.getOriginalMessage()), e);
        }
        return new BeaconConfig(keys);
    }

    BeaconConfig overlaidBy(BeaconConfig other) {
        Map<String, String> all = new HashMap<>(keys);
        all.putAll(other.keys);
        return new BeaconConfig(all);
    }

    Optional<String> text(String key) {
        return Optional.ofNullable(keys.get(key));
    }

    Optional<Long> number(String key, long min, long max) {
        return text(key).map(text -> {
            if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
                throw new IllegalArgumentException(key + " must be a whole number from " + min + " to " + max);
            }
            return Long.parseLong(text);
        });
    }

    Optional<byte[]> bytes(String key, int length) {
        return text(key).map(text -> {
            if (!text.matches("0x[0-9a-fA-F]{" + 2 * length + "}")) {
                throw new IllegalArgumentException(key + " must be 0x and " + 2 * length + " hex digits");
            }
            return HexFormat.of().parseHex(text.substring(2));
        });
    }

    /** Returns the epoch of a fork that is scheduled. */
    Optional<Long> epoch(String key) {
        Optional<String> text = text(key);
        if (text.isPresent() && !text.get().matches("[0-9]{1,20}")) {
            throw new IllegalArgumentException(PrintableText.of(key) + " must be a whole number, in digits only");
        }
        return text.map(BigInteger::new)
                .filter(epoch -> epoch.compareTo(NEVER) < 0)
                .map(BigInteger::longValueExact);
    }

    /** Returns the epochs of the scheduled forks that this release does not know, by name. */
    SortedMap<String, Long> unknownForks() {
        SortedMap<String, Long> forks = new TreeMap<>();
        for (String key : keys.keySet()) {
            String name = key.substring(0, Math.max(0, key.length() - EPOCH_SUFFIX.length()));
            if (key.endsWith(EPOCH_SUFFIX) && Fork.isUnknown(name)) {
                epoch(key).ifPresent(epoch -> forks.put(name, epoch));
            }
        }
        return forks;
    }
}
