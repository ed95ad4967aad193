package org.morphogen.deploy.launch;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.text.BadText;
import org.morphogen.runtime.text.CsvColumns;
import org.morphogen.runtime.text.CsvHeader;
import org.morphogen.runtime.text.CsvTable;
import org.morphogen.runtime.text.TextReader;

/** Reads the keys that a user wants to look up: one in each line, or a column of a CSV table. */
enum KeyList {
    /** Addresses, or a custom table's keys. */
    HEX(CsvColumns.HEX_KEY, 1, "address", "key"),
    /** A round's keys. A line that has nothing but the word "key" is such a key. */
    TEXT(CsvColumns.ANY_KEY, 2, "key");

    /** Enough for some 20,000 addresses. */
    private static final int MAX_INPUT_BYTES = 1 << 20;

    private static final Pattern QUOTED = Pattern.compile("\"(.*)\"");

    private final Pattern key;
    private final int leastColumns;

    @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
    private final List<String> columns;

    KeyList(Pattern key, int leastColumns, String... columns) {
        this.key = key;
        this.leastColumns = leastColumns;
        this.columns = List.of(columns);
    }

    /** Returns the keys of the command line, with those of the input in place of {@code -}. */
    List<TypedKey> of(List<String> arguments, InputStream input) {
        List<TypedKey> all = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).equals("-")) {
                all.addAll(read(input));
            } else {
                all.add(new TypedKey("key " + (i + 1), arguments.get(i)));
            }
        }
        if (all.isEmpty()) {
            throw FailureReason.REQUEST_INVALID.because("There is no key on standard input.");
        }
        return all;
    }

    private List<TypedKey> read(InputStream input) {
        try {
            byte[] bytes = input.readNBytes(MAX_INPUT_BYTES + 1);
            if (bytes.length > MAX_INPUT_BYTES) {
                throw FailureReason.REQUEST_INVALID.because("Standard input has more than " + MAX_INPUT_BYTES
                        + " bytes of keys. Split them across" + " several calls.");
            }
            for (String column : columns) {
                BufferedReader in = TextReader.open(new ByteArrayInputStream(bytes));
                Optional<CsvHeader> header = header(in, column);
                if (header.isPresent()) {
                    return column(in, header.get(), column);
                }
            }
            return lines(TextReader.open(new ByteArrayInputStream(bytes)));
        } catch (BadText e) {
            throw FailureReason.REQUEST_INVALID.because("Standard input, " + e.getMessage() + ".");
        } catch (IOException e) {
            throw FailureReason.REQUEST_INVALID
                    .because("Keys cannot be read from standard input.")
                    .causedBy(e);
        }
    }

    private Optional<CsvHeader> header(BufferedReader in, String column) throws IOException {
        // Any title could be a round's key, so their header must come first.
        Pattern above = this == TEXT ? Pattern.compile("(?!)") : key;
        Optional<CsvHeader> found = CsvHeader.find(in, new CsvColumns(List.of(column), List.of(), above))
                .filter(header -> header.names().size() >= leastColumns);
        if (this == HEX || found.isEmpty() || found.get().line() == 1) {
            return found;
        }
        // The rows of a publisher's file would be looked up whole, and all be absent.
        if (found.get().place("value") >= 0) {
            throw new BadText(
                    found.get().line(),
                    "looks like a header, but the lines above it could be keys. Remove them, or quote this line if"
                            + " it is a key");
        }
        return Optional.empty();
    }

    private List<TypedKey> column(BufferedReader in, CsvHeader header, String column) throws IOException {
        if (columns.stream().filter(name -> header.place(name) >= 0).count() > 1) {
            throw new BadText(header.line(), "has both columns, " + String.join(" and ", columns) + "; keep one");
        }
        if (this == HEX || !PlainPairs.isUnder(header)) {
            return cells(new CsvTable(in, header), column);
        }
        List<TypedKey> keys = new ArrayList<>();
        PlainPairs.read(in, header, (line, text, _) -> keys.add(new TypedKey("line " + line, text)));
        return keys;
    }

    private static List<TypedKey> cells(CsvTable table, String column) throws IOException {
        List<TypedKey> keys = new ArrayList<>();
        int place = table.header().place(column);
        while (table.advance()) {
            Optional<String> misfit = table.misfit();
            if (misfit.isPresent()) {
                throw new BadText(table.line(), misfit.get());
            }
            keys.add(new TypedKey("line " + table.line(), table.cell(place)));
        }
        return keys;
    }

    private List<TypedKey> lines(BufferedReader in) throws IOException {
        List<TypedKey> keys = new ArrayList<>();
        int number = 1;
        for (String line; (line = in.readLine()) != null; number++) {
            Matcher quoted = QUOTED.matcher(line.strip());
            String text = quoted.matches() ? quoted.group(1).replace("\"\"", "\"") : line.strip();
            if (this == HEX && text.chars().anyMatch(c -> ",;\t|".indexOf(c) >= 0)) {
                throw new BadText(
                        number, "has several cells; a table needs a header with a column named address or key");
            }
            if (!text.isEmpty()) {
                keys.add(new TypedKey("line " + number, text));
            }
        }
        return keys;
    }
}
