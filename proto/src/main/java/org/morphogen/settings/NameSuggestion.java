package org.morphogen.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.apache.commons.text.similarity.LevenshteinDistance;

/** Finds the known name that a mistyped one probably means, by Levenshtein distance, for error messages. */
public final class NameSuggestion {
    private NameSuggestion() {}

    /**
     * Returns the end of an error message about an unknown name: {@code "; did you mean 'x'?"}, or a list of all known
     * names if none is similar.
     */
    public static String suggestion(String typed, Collection<String> known) {
        return of(typed, known)
                .map(name -> "; did you mean '" + name + "'?")
                .orElse("; expected one of " + String.join(", ", known));
    }

    /**
     * Returns the known name nearest to the typed one, if their distance is at most a third of the typed length, or at
     * most two for short names.
     */
    public static Optional<String> of(String typed, Collection<String> known) {
        String lower = typed.toLowerCase(Locale.ROOT);
        return known.stream()
                .min(Comparator.comparingInt((String name) -> distance(lower, name.toLowerCase(Locale.ROOT)))
                        .thenComparing(Comparator.naturalOrder()))
                .filter(name -> distance(lower, name.toLowerCase(Locale.ROOT)) <= Math.max(2, typed.length() / 3));
    }

    private static int distance(String a, String b) {
        return LevenshteinDistance.getDefaultInstance().apply(a, b);
    }
}
