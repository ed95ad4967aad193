package org.morphogen.gateway;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Abbreviates waves such as "4,0,2 at 1" as the shared vectors do: "3 x 8,8,0 at 1" for equal ones, and
 * "8 x 4,0,2/0,8,0 at 1" for alternating ones that begin with a wave without slots.
 */
public final class WaveRuns {
    private static final Pattern PAIR = Pattern.compile("(\\d+,0,\\d+)(.*)/0,\\d+,0\\2");

    private WaveRuns() {}

    public static List<String> of(List<String> waves) {
        List<String> runs = new ArrayList<>();
        int end = 0;
        for (int begin = 0; begin < waves.size(); begin = end) {
            String first = waves.get(begin);
            String second = begin + 1 < waves.size() ? waves.get(begin + 1) : "";
            Matcher pair = PAIR.matcher(first + "/" + second);
            int period = pair.matches() ? 2 : 1;
            while (end < waves.size() && waves.get(end).equals(waves.get(begin + (end - begin) % period))) {
                end++;
            }
            runs.add((end - begin) + " x " + (period == 2 ? pair.group(1) + "/" + second : first));
        }
        return runs;
    }
}
