package org.morphogen.settings;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reads the single values of a settings file: text as typed, paths from the file's folder. Fails with an
 * IllegalArgumentException that states the valid forms.
 */
final class ValueReader {
    private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]+:/");
    private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$[A-Za-z_{]");

    private final Path folder;
    private final EnvironmentReferences environment;
    private final String home;
    private final Predicate<FormerReading> keepsFormer;

    ValueReader(Path folder, Map<String, String> environment, Predicate<FormerReading> keepsFormer) {
        this.folder = folder;
        this.environment = new EnvironmentReferences(environment);
        this.home = environment.getOrDefault("HOME", System.getProperty("user.home", ""));
        this.keepsFormer = keepsFormer;
    }

    Object read(String key, JsonNode value, Class<?> type) {
        String typed = environment.resolve(value.asText());
        String converted = environment.resolve(TypedText.converted(value));
        if (type == Path.class) {
            return path(key, value, folder.resolve(converted));
        }
        if (type == String.class) {
            boolean isKept =
                    !typed.equals(converted) && keepsFormer.test(new FormerReading(key, converted, typed, false));
            return isKept ? converted : typed;
        }
        try {
            return ScalarParser.parse(typed, type);
        } catch (IllegalArgumentException asTyped) {
            try {
                // YAML's own spellings, such as yes and 1_000.
                return ScalarParser.parse(converted, type);
            } catch (IllegalArgumentException e) {
                throw asTyped;
            }
        }
    }

    /** Reads a URL, which stays as it is, or a path, which earlier releases began at the working directory. */
    String pathOrUrl(String key, JsonNode value) {
        String typed = environment.resolve(value.asText());
        if (URL.matcher(typed).lookingAt()) {
            return typed;
        }
        Path formerly = Path.of(environment.resolve(TypedText.converted(value)));
        return path(key, value, formerly.toAbsolutePath()).toString();
    }

    private Path path(String key, JsonNode value, Path former) {
        String typed = environment.resolve(value.asText());
        if (typed.isBlank()) {
            throw new IllegalArgumentException("must not be empty");
        }
        Path formerly = former.normalize();
        Path now;
        try {
            requireNoShellVariable(value.asText());
            now = folder.resolve(withHome(typed)).normalize();
        } catch (IllegalArgumentException e) {
            if (keepsFormer.test(new FormerReading(key, formerly.toString(), "", true))) {
                return formerly;
            }
            throw e;
        }
        boolean isKept = !now.equals(formerly)
                && keepsFormer.test(new FormerReading(key, formerly.toString(), now.toString(), true));
        return isKept ? formerly : now;
    }

    private static void requireNoShellVariable(String text) {
        if (SHELL_VARIABLE.matcher(EnvironmentReferences.without(text)).find()) {
            throw new IllegalArgumentException(
                    "write an environment variable as ${NAME}, with braces and without a default");
        }
    }

    private String withHome(String text) {
        if (!text.startsWith("~")) {
            return text;
        }
        if (!text.equals("~") && !text.startsWith("~/")) {
            throw new IllegalArgumentException("only ~/ expands to a home folder; write the path out");
        }
        if (!Path.of(home).isAbsolute()) {
            throw new IllegalArgumentException("this user has no home folder for ~; write the path out");
        }
        return home + text.substring(1);
    }
}
