package org.morphogen.gateway.contracts;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads a table with a column of addresses, and perhaps one of chains. It takes comments, as the provider's reader does and
 * {@code CsvTable} does not.
 *
 * @param firstRow the index of the line below the header
 */
record TableList(List<String> lines, int firstRow, char separator, List<String> header) {
    /** The body of a regex character class that matches spaces and quotes, including invisible and typographic ones. */
    static final String PADDING = " \\t\\x1a\\u00a0\\u200b-\\u200f\\u2018-\\u201e\"'`";

    private static final int MAX_HEADER_LINE = 32;
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
    private static final Pattern PAD = Pattern.compile("[" + PADDING + "]");
    private static final Pattern COMMENT = Pattern.compile("[ \\t\"]*+(?:#(?![,;\\t|\"])|//)");
    private static final Pattern DIGITS = Pattern.compile("[0-9a-fA-F]{40}");

    /** Looks for a CSV header in the lines above the first address. */
    static Optional<TableList> find(List<String> lines) {
        for (int i = 0; i < Math.min(lines.size(), MAX_HEADER_LINE); i++) {
            String line = lines.get(i);
            if (COMMENT.matcher(line).lookingAt()) {
                continue;
            }
            if (DIGITS.matcher(line).find()) {
                break;
            }
            for (char separator : SEPARATORS) {
                List<String> header = new Row(separator).append(line).cells();
                if (ListEntries.find(ListEntries.ADDRESS_FIELDS, header).isPresent()
                        && (header.size() > 1 || SEPARATORS.stream().noneMatch(other -> line.indexOf(other) >= 0))) {
                    return Optional.of(new TableList(lines, i + 1, separator, header));
                }
            }
        }
        return Optional.empty();
    }

    int width() {
        return header.size();
    }

    void read(ListEntries entries) {
        int address = ListEntries.find(ListEntries.ADDRESS_FIELDS, header).orElseThrow();
        Optional<Integer> chain = ListEntries.find(ListEntries.CHAIN_FIELDS, header);
        int next = firstRow;
        while (next < lines.size()) {
            String line = lines.get(next++);
            if (COMMENT.matcher(line).lookingAt()) {
                continue;
            }
            String place = "line " + next;
            Row row = new Row(separator).append(line);
            while (row.isQuoted && next < lines.size()) {
                row = row.append(lines.get(next++));
            }
            if (row.isQuoted) {
                throw entries.refusal(place, "has a quote that is not closed. Close or remove it.");
            }
            List<String> cells = row.cells();
            if (!cells.stream().allMatch(String::isEmpty)) {
                requireFit(place, cells, Math.max(address, chain.orElse(0)), entries);
                entries.add(place, cells.get(address), chain.map(cells::get));
            }
        }
    }

    private void requireFit(String place, List<String> cells, int lastRead, ListEntries entries) {
        if (cells.size() <= lastRead || !cells.stream().skip(width()).allMatch(String::isEmpty)) {
            throw entries.refusal(
                    place,
                    "has " + cells.size() + " cells, and the header has " + width()
                            + ". Complete it, or quote the cell that has a separator.");
        }
    }

    /** Splits a CSV row into cells (RFC 4180), and strips all spaces and quotes: addresses and chain ids have none. */
    private static final class Row {
        private final char separator;
        private final List<String> ended = new ArrayList<>();
        private final StringBuilder cell = new StringBuilder();
        private boolean isQuoted;
        private boolean mayOpen = true;

        Row(char separator) {
            this.separator = separator;
        }

        Row append(String line) {
            for (int i = 0; i < line.length(); i++) {
                char next = line.charAt(i);
                if (next == '"' && (isQuoted || mayOpen)) {
                    isQuoted = !isQuoted;
                    mayOpen = true;
                } else if (next == separator && !isQuoted) {
                    ended.add(bare());
                    cell.setLength(0);
                    mayOpen = true;
                } else {
                    cell.append(next);
                    mayOpen &= next == ' ';
                }
            }
            return this;
        }

        List<String> cells() {
            List<String> cells = new ArrayList<>(ended);
            cells.add(bare());
            return cells;
        }

        private String bare() {
            return PAD.matcher(cell).replaceAll("");
        }
    }
}
