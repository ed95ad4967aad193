package org.morphogen.runtime.text;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/** Goes through the rows below a header, and skips the empty ones. Fails with {@link BadText}. Not thread-safe. */
public final class CsvTable {
    private final CsvHeader header;
    private final int maxRowChars;
    private final RowBound bound;
    private final CSVParser parser;
    private final Iterator<CSVRecord> records;
    private List<String> cells = List.of();
    private long line;

    /** Continues where the header was found. */
    public CsvTable(BufferedReader in, CsvHeader header) throws IOException {
        this(in, header, header.format(), TextReader.MAX_LINE_CHARS);
    }

    /** Reads the rows below a header in another CSV dialect, and with another limit on a row's length. */
    public CsvTable(Reader in, CsvHeader header, CSVFormat format, int maxRowChars) throws IOException {
        this.header = header;
        this.maxRowChars = maxRowChars;
        this.bound = new RowBound(in);
        this.parser = format.parse(bound);
        this.records = parser.iterator();
    }

    public static CsvTable open(InputStream bytes, CsvColumns columns) throws IOException {
        BufferedReader in = TextReader.open(bytes);
        return new CsvTable(in, CsvHeader.require(in, columns));
    }

    public CsvHeader header() {
        return header;
    }

    /** Moves to the next row; returns false at the end. */
    public boolean advance() throws IOException {
        try {
            do {
                line = header.line() + parser.getCurrentLineNumber() + 1;
                if (!records.hasNext()) {
                    return false;
                }
                CSVRecord row = records.next();
                bound.rowStart = row.getCharacterPosition();
                cells = List.of(row.values());
            } while (areBlankFrom(0));
            return true;
        } catch (UncheckedIOException e) {
            throw e.getCause() instanceof CSVException ? unclosed() : e.getCause();
        }
    }

    private BadText unclosed() {
        return new BadText(line, "has a quote that is not closed, or text after a closing quote");
    }

    private boolean areBlankFrom(int first) {
        for (int i = first; i < cells.size(); i++) {
            if (!cells.get(i).isBlank()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the line in which the row begins, or the comments right above it if the dialect has any. */
    public long line() {
        return line;
    }

    /** Returns why the row's cells cannot be matched with the header's, if that is so. */
    public Optional<String> misfit() {
        int width = header.names().size();
        return cells.size() < width || !areBlankFrom(width)
                ? Optional.of("has " + cells.size() + " fields, but the header has " + width)
                : Optional.empty();
    }

    /** Returns all cells of the row, whether or not it fits the header. */
    public List<String> cells() {
        return cells;
    }

    /** Returns the cell at a {@link CsvHeader#place} of a row that fits. */
    public String cell(int place) {
        return cells.get(place);
    }

    /** Bounds a row, whose quote may never be closed. */
    private final class RowBound extends Reader {
        private static final int SLACK = 1 << 16;

        private final Reader in;
        private long count;
        private long rowStart;

        RowBound(Reader in) {
            this.in = in;
        }

        @Override
        public int read(char[] into, int offset, int most) throws IOException {
            // The row before the one that is being read, that row, and what the parser has read ahead.
            if (count - rowStart > 2L * maxRowChars + SLACK) {
                throw unclosed();
            }
            int read = in.read(into, offset, most);
            count += Math.max(0, read);
            return read;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
