package org.morphogen.bench.endurance;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Plots a run over its blocks, with a row for each quantity and a column for each process. Each scale starts at zero. */
public final class SamplePlot {
    private static final int CELL_WIDTH = 250;
    private static final int CELL_HEIGHT = 110;
    private static final int WIDTH = 220;
    private static final int HEIGHT = 70;
    private static final int TOP = 30;

    private SamplePlot() {}

    /** Returns the plot of two samples or more, in colours that suit light and dark backgrounds. */
    public static String svg(List<Sample> samples) {
        StringBuilder cells = new StringBuilder();
        int x = 0;
        for (String process : samples.getFirst().processes().keySet()) {
            cells.append("<text x=\"" + x + "\" y=\"14\" font-weight=\"bold\">" + process + "</text>\n");
            int y = TOP;
            for (Quantity quantity : Quantity.values()) {
                cells.append("<g transform=\"translate(" + x + " " + y + ")\">" + cell(samples, process, quantity)
                        + "</g>\n");
                y += CELL_HEIGHT;
            }
            x += CELL_WIDTH;
        }
        int height = TOP + CELL_HEIGHT * Quantity.values().length;
        return "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"-4 0 " + x + " " + height
                + "\" font-family=\"sans-serif\" font-size=\"12\" fill=\"#777\">\n" + cells + "</svg>\n";
    }

    private static String cell(List<Sample> samples, String process, Quantity quantity) {
        double[] values = IntStream.range(1, samples.size())
                .mapToDouble(i -> quantity.over(samples.subList(i - 1, i + 1), process))
                .toArray();
        double max = Arrays.stream(values).max().orElseThrow();
        long blocks = samples.getLast().blocks();
        String points = IntStream.range(0, values.length)
                .mapToObj(i -> WIDTH * samples.get(i + 1).blocks() / blocks + ","
                        + (HEIGHT - (max == 0 ? 0 : Math.round(HEIGHT * values[i] / max))))
                .collect(Collectors.joining(" "));
        return String.format(
                Locale.ROOT,
                "<text y=\"4\">%s, up to %,.1f</text><g transform=\"translate(0 10)\">"
                        + "<path d=\"M0 0v%dh%d\" fill=\"none\" stroke=\"#999\"/>"
                        + "<polyline points=\"%s\" fill=\"none\" stroke=\"#3b82c4\" stroke-width=\"2\"/>"
                        + "<text x=\"%d\" y=\"%d\" text-anchor=\"end\" font-size=\"10\">%,d blocks</text></g>",
                quantity.label(),
                max,
                HEIGHT,
                WIDTH,
                points,
                WIDTH,
                HEIGHT + 12,
                blocks);
    }
}
