package org.morphogen.settings;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces {@code ${NAME}} in settings by the environment variable of that name. */
record EnvironmentReferences(Map<String, String> environment) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");

    /** Returns the text with all variables' values; fails with IllegalArgumentException if one is not set. */
    String resolve(String text) {
        return REFERENCE.matcher(text).replaceAll(found -> {
            String value = environment.get(found.group(1));
            if (value == null) {
                throw new IllegalArgumentException("the environment variable " + found.group(1) + " is not set");
            }
            return Matcher.quoteReplacement(value);
        });
    }

    /** Returns whether the text refers to the environment. */
    static boolean isIn(String text) {
        return REFERENCE.matcher(text).find();
    }

    /** Returns the text without its references. */
    static String without(String text) {
        return REFERENCE.matcher(text).replaceAll("");
    }
}
