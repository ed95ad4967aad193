package org.morphogen.gateway.contracts;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.morphogen.runtime.text.BadText;
import org.morphogen.runtime.text.CsvHeader;
import org.morphogen.runtime.text.CsvTable;

/**
 * Parses a CSV token list with an address column and an optional chain id column.
 *
 * @param firstRow the index of the line below the CSV header
 */
record TableList(List<String> lines, int firstRow, char separator, List<String> header) {
    /** The body of a regex character class that matches spaces and quotes, including invisible and typographic ones. */
    static final String PADDING = " \\t\\x1a\\u00a0\\u200b-\\u200f\\u2018-\\u201e\"'`";

    private static final int MAX_HEADER_LINE = 32;
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
    private static final Pattern PAD = Pattern.compile("[\\n" + PADDING + "]");
    private static final Pattern COMMENT = Pattern.compile("[ \\t\"]*+(?:#(?![,;\\t|\"])|//)");
    private static final Pattern DIGITS = Pattern.compile("[0-9a-fA-F]{40}");

    /** Looks for a CSV header in the lines above the first address. */
    static Optional<TableList> find(List<String> lines) throws IOException {
        for (int i = 0; i < Math.min(lines.size(), MAX_HEADER_LINE); i++) {
            String line = lines.get(i);
            if (COMMENT.matcher(line).lookingAt()) {
                continue;
            }
            if (DIGITS.matcher(line).find()) {
                break;
            }
            for (char separator : SEPARATORS) {
                List<String> header = headerCells(line, separator);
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

    void read(ListEntries entries) throws IOException {
        int address = ListEntries.find(ListEntries.ADDRESS_FIELDS, header).orElseThrow();
        Optional<Integer> chain = ListEntries.find(ListEntries.CHAIN_FIELDS, header);
        String rows = lines.stream().skip(firstRow).map(TableList::normalize).collect(Collectors.joining("\n"));
        CsvHeader csvHeader = new CsvHeader(firstRow, lines.get(firstRow - 1), separator, header);
        CSVFormat format = dialect(separator).get();
        CsvTable table = new CsvTable(new StringReader(rows), csvHeader, format, rows.length());
        try {
            while (table.advance()) {
                List<String> cells = withoutPadding(table.cells());
                if (!cells.stream().allMatch(String::isEmpty)) {
                    String place = placeOfRow(table);
                    requireFit(place, cells, Math.max(address, chain.orElse(0)), entries);
                    entries.add(place, cells.get(address), chain.map(cells::get));
                }
            }
        } catch (BadText e) {
            throw entries.refusal(placeOfRow(table), "has an unclosed quote. Close or remove it.");
        }
    }

    private String placeOfRow(CsvTable table) {
        int line = Math.toIntExact(table.line());
        while (line < lines.size() && COMMENT.matcher(lines.get(line - 1)).lookingAt()) {
            line++;
        }
        return "line " + line;
    }

    private void requireFit(String place, List<String> cells, int lastRead, ListEntries entries) {
        if (cells.size() <= lastRead || !cells.stream().skip(width()).allMatch(String::isEmpty)) {
            throw entries.refusal(
                    place,
                    "has " + cells.size() + " cells, but the header has " + width()
                            + ". Complete it, or quote the cell that has a separator.");
        }
    }

    /**
     * Prepares a line for the CSV parser. The parser's comment marker must be one character, and is set to a space. So
     * this method removes all spaces, then puts a space before a comment line. Addresses and chain ids contain no
     * spaces.
     */
    private static String normalize(String line) {
        return (COMMENT.matcher(line).lookingAt() ? " " : "") + line.replace(" ", "");
    }

    private static CSVFormat.Builder dialect(char separator) {
        return CSVFormat.RFC4180
                .builder()
                .setDelimiter(separator)
                .setCommentMarker(' ')
                .setTrailingData(true);
    }

    private static List<String> headerCells(String line, char separator) throws IOException {
        CSVFormat format = dialect(separator).setLenientEof(true).get();
        try (CSVParser parser = CSVParser.parse(normalize(line), format)) {
            return withoutPadding(parser.stream().flatMap(CSVRecord::stream).toList());
        }
    }

    private static List<String> withoutPadding(List<String> cells) {
        return cells.stream().map(cell -> PAD.matcher(cell).replaceAll("")).toList();
    }
}
