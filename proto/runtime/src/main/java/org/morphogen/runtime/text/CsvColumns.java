package org.morphogen.runtime.text;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The columns that a reader wants of a table. Others are skipped.
 *
 * @param required the key's column first
 * @param key what a key looks like; it tells a row above the header from a title
 */
public record CsvColumns(List<String> required, List<String> optional, Pattern key) {
    public static final Pattern HEX_KEY = Pattern.compile("(0[xX])?\\p{XDigit}+");
    public static final Pattern ANY_KEY = Pattern.compile(".+");

    public CsvColumns {
        required = List.copyOf(required);
        optional = List.copyOf(optional);
    }
}
