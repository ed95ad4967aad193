package org.morphogen.runtime.text;

import com.google.common.base.Strings;
import java.util.Arrays;
import java.util.Locale;

/** Compares names of columns and fields as people spell them. */
public final class FieldNames {
    private FieldNames() {}

    /** Returns the same for {@code code_hash}, {@code codeHash} and {@code Code Hash}. */
    public static String normal(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[\\s\\u00a0\\ufeff_-]", "");
    }

    /** Whether a name that is not the known one probably means it, so that skipping it would lose data. */
    public static boolean resembles(String name, String known) {
        String one = normal(name);
        String other = normal(known);
        int common = Strings.commonPrefix(one, other).length()
                + Strings.commonSuffix(one, other).length();
        return common >= Math.max(one.length(), other.length()) - 1
                || Arrays.equals(letters(one), letters(other))
                || one.startsWith(other + "(");
    }

    private static int[] letters(String name) {
        return name.chars().sorted().toArray();
    }
}
