package org.morphogen.bench.wallet;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws which share of the transactions has its answer after a number of waves, and after a computed time. */
public record WavePlot(List<Replayed> replayed) {
    private static final int WIDTH = 360;
    private static final int HEIGHT = 200;
    private static final int TICKS = 4;
    private static final String OWN = "#3b82c4";
    private static final String OTHER = "#d9822b";

    public String svg() {
        String legend = replayed.stream().allMatch(one -> one.other().isEmpty())
                ? ""
                : format(": <tspan fill='%s'>this build</tspan>, <tspan fill='%s'>the other build</tspan>", OWN, OTHER);
        return "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 860 290' font-family='sans-serif' font-size='13' fill='#777'>\n"
                + text(
                        0,
                        16,
                        "start",
                        "Share answered of " + replayed.size() + " real transactions other than transfers and approvals"
                                + legend)
                + panel(50, Figure.WAVES, "waves")
                + panel(480, Figure.MAINNET_TIME, "seconds on mainnet, computed")
                + "</svg>\n";
    }

    private String panel(int left, Figure figure, String label) {
        double[] own = sorted(replayed.stream().map(Replayed::own), figure);
        double[] other = sorted(replayed.stream().flatMap(one -> one.other().stream()), figure);
        double max = Stream.of(own, other).flatMapToDouble(Arrays::stream).reduce(1, Math::max);
        int step = (int) Math.ceil(max / TICKS);
        StringBuilder svg = new StringBuilder(format("<g transform='translate(%d 40)'>%n", left));
        for (int tick = 0; tick <= TICKS; tick++) {
            int x = WIDTH * tick / TICKS;
            int y = HEIGHT - HEIGHT * tick / TICKS;
            svg.append(format("<path d='M0 %d h%d M%d 0 v%d' stroke='#777' opacity='0.25'/>%n", y, WIDTH, x, HEIGHT))
                    .append(text(-6, y + 4, "end", 100 * tick / TICKS + "%"))
                    .append(text(x, HEIGHT + 18, "middle", Integer.toString(step * tick)));
        }
        return svg + curve(other, step * TICKS, OTHER) + curve(own, step * TICKS, OWN)
                + text(WIDTH / 2, HEIGHT + 40, "middle", label) + "</g>\n";
    }

    private static double[] sorted(Stream<Replayed.Estimate> estimates, Figure figure) {
        return estimates.mapToDouble(one -> figure.of(one.traffic())).sorted().toArray();
    }

    private static String curve(double[] sorted, int max, String colour) {
        String steps = IntStream.range(0, sorted.length)
                .mapToObj(i ->
                        format(" H%.1f V%.1f", WIDTH * sorted[i] / max, HEIGHT * (1 - (i + 1.0) / sorted.length)))
                .collect(Collectors.joining());
        return format("<path d='M0 %d%s' fill='none' stroke='%s' stroke-width='2'/>%n", HEIGHT, steps, colour);
    }

    private static String text(int x, int y, String anchor, String text) {
        return format("<text x='%d' y='%d' text-anchor='%s'>%s</text>%n", x, y, anchor, text);
    }

    @FormatMethod
    private static String format(String form, Object... values) {
        return String.format(Locale.ROOT, form, values);
    }
}
