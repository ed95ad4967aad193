package org.morphogen.runtime.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.morphogen.failure.FailureText;

/** Formats the output of a command as text with aligned columns. Not thread-safe. */
public final class TextTable {
    private static final String GAP = "  ";

    private final List<List<String>> lines = new ArrayList<>();

    /** Creates a table with these column headers. */
    public TextTable(String... header) {
        row((Object[]) header);
    }

    /** Adds a row, which must have as many cells as the header. Control characters become spaces. */
    public TextTable row(Object... cells) {
        List<String> line = Arrays.stream(cells)
                .map(String::valueOf)
                .map(FailureText::printable)
                .toList();
        if (!lines.isEmpty() && line.size() != lines.getFirst().size()) {
            throw new IllegalArgumentException("cells: the header has a different number of cells");
        }
        lines.add(line);
        return this;
    }

    /** Returns the whole table as text, without a line break at the end. */
    @Override
    public String toString() {
        int[] widths = IntStream.range(0, lines.getFirst().size())
                .map(i -> lines.stream()
                        .mapToInt(line -> line.get(i).length())
                        .max()
                        .orElse(0))
                .toArray();
        return lines.stream().map(line -> padded(line, widths)).collect(Collectors.joining(System.lineSeparator()));
    }

    private static String padded(List<String> line, int[] widths) {
        return IntStream.range(0, widths.length)
                .mapToObj(i -> line.get(i) + " ".repeat(widths[i] - line.get(i).length()))
                .collect(Collectors.joining(GAP))
                .stripTrailing();
    }
}
