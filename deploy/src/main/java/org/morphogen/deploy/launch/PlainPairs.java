package org.morphogen.deploy.launch;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.morphogen.runtime.text.BadText;
import org.morphogen.runtime.text.CsvHeader;
import org.morphogen.runtime.text.TextReader;

/**
 * Reads the rows under a header of exactly {@code key,value}. Scripts rely on that form: a value is the rest of its line,
 * with its commas, quotes and spaces. Only a row that is CSV with a quoted cell is read as CSV.
 */
final class PlainPairs {
    private static final Pattern HAS_QUOTED_CELL = Pattern.compile("([^,]*,)? *\"");

    /** Takes one pair. */
    @FunctionalInterface
    interface Sink {
        void accept(long line, String key, String value) throws BadText;
    }

    private PlainPairs() {}

    static boolean isUnder(CsvHeader header) {
        return header.text().strip().equals("key,value");
    }

    /** Continues where the header was found. */
    static void read(BufferedReader in, CsvHeader header, Sink sink) throws IOException {
        long next = header.line() + 1;
        for (String first; (first = in.readLine()) != null; ) {
            long line = next++;
            if (!HAS_QUOTED_CELL.matcher(first).lookingAt()) {
                unquoted(line, first, sink);
                continue;
            }
            StringBuilder row = new StringBuilder(first);
            for (long quotes = quotes(first); quotes % 2 == 1; next++) {
                String more = in.readLine();
                if (more == null || row.length() > TextReader.MAX_LINE_CHARS) {
                    throw new BadText(line, "has a quote that is not closed");
                }
                row.append('\n').append(more);
                quotes += quotes(more);
            }
            List<String> cells = header.cells(row.toString());
            if (cells.size() == 2) {
                if (!String.join("", cells).isBlank()) {
                    sink.accept(line, cells.getFirst(), cells.getLast());
                }
            } else if (next == line + 1 && !first.strip().startsWith("\"")) {
                unquoted(line, first, sink);
            } else {
                throw new BadText(line, "has quotes that do not enclose a key and a value");
            }
        }
    }

    private static void unquoted(long line, String text, Sink sink) throws BadText {
        if (text.chars().allMatch(c -> c == ',' || Character.isWhitespace(c))) {
            return;
        }
        int comma = text.indexOf(',');
        if (comma < 0) {
            throw new BadText(line, "has 1 field, but the header has 2");
        }
        sink.accept(line, text.substring(0, comma), text.substring(comma + 1));
    }

    private static long quotes(String text) {
        return text.chars().filter(c -> c == '"').count();
    }
}
