package org.morphogen.party.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Tells a server that hangs from one that loads or is slow: it fails its liveness probes, and does no work either. Counts
 * probes instead of seconds, so that a machine that was suspended restarts nothing. For one process and one thread.
 */
final class HangDetector {
    static final Duration INTERVAL = Duration.ofSeconds(5);
    static final int MAX_IDLE_PROBES = 8;

    /** Half an hour or more, for a server that only computes, as in an endless loop. */
    static final int MAX_BUSY_PROBES = 360;

    /** An idle JVM's timers and heartbeats stay below both. */
    private static final Duration MIN_PROCESSOR_TIME = Duration.ofSeconds(1);

    private static final long MIN_IO_BYTES = 1 << 20;

    private Work last = new Work(Duration.ZERO, 0);
    private int idleProbes;
    private int busyProbes;

    /** What a process has done since it started. */
    record Work(Duration processorTime, long ioBytes) {
        /** {@code read_bytes} includes page faults, as of a machine that swaps. */
        private static final Pattern COUNTERS = Pattern.compile("(?m)^(?:rchar|wchar|read_bytes): (\\d+)");

        /** Includes its descendants, since the launcher's shell waits for others before it becomes the server. */
        static Work of(ProcessHandle process) {
            return process.descendants()
                    .map(Work::ofOne)
                    .reduce(
                            ofOne(process),
                            (sum, one) ->
                                    new Work(sum.processorTime.plus(one.processorTime), sum.ioBytes + one.ioBytes));
        }

        private static Work ofOne(ProcessHandle process) {
            Duration time = process.info().totalCpuDuration().orElse(Duration.ZERO);
            try {
                return new Work(
                        time,
                        COUNTERS.matcher(Files.readString(Path.of("/proc/" + process.pid() + "/io")))
                                .results()
                                .mapToLong(counter -> Long.parseLong(counter.group(1)))
                                .sum());
            } catch (IOException _) {
                return new Work(time, 0);
            }
        }
    }

    void observe(boolean answered, Work now) {
        boolean progresses = answered || now.ioBytes() - last.ioBytes() >= MIN_IO_BYTES;
        // The sum falls when a descendant ends.
        boolean works = progresses
                || now.processorTime().compareTo(last.processorTime()) < 0
                || now.processorTime().minus(last.processorTime()).compareTo(MIN_PROCESSOR_TIME) >= 0;
        busyProbes = progresses ? 0 : busyProbes + 1;
        idleProbes = works ? 0 : idleProbes + 1;
        last = works ? now : last;
    }

    boolean hangs() {
        return idleProbes >= MAX_IDLE_PROBES || busyProbes >= MAX_BUSY_PROBES;
    }
}
