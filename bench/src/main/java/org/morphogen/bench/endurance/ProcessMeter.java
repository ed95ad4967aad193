package org.morphogen.bench.endurance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.morphogen.bench.measure.FileSizes;
import org.morphogen.bench.measure.ProcessMemory;

/** Measures a Java process from outside, so that any release can be measured alike. Needs Linux. Not thread-safe. */
final class ProcessMeter {
    private static final Pattern PAUSE = Pattern.compile("Pause .* ([0-9.]+)ms$");
    private static final Pattern CLASS_BYTES = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(\\S+)");

    private final long pid;
    private final Path folder;
    private final Path collectorLog;
    private int readLines;
    private long maxDiskBytes;

    ProcessMeter(long pid, Path folder, Path collectorLog) {
        this.pid = pid;
        this.folder = folder;
        this.collectorLog = collectorLog;
    }

    /** Notes the folder's size, which rises and falls between two samples. */
    void watchDisk() {
        maxDiskBytes = Math.max(maxDiskBytes, FileSizes.sum(FileSizes.of(folder)));
    }

    /** Makes the process collect all garbage, and writes the classes of what is left to a file. */
    Sample.Footprint sample(Path histogramFile) throws IOException, InterruptedException {
        watchDisk();
        long diskBytes = maxDiskBytes;
        maxDiskBytes = 0;
        String histogram = Programs.output(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(pid),
                "GC.class_histogram");
        Files.writeString(histogramFile, histogram);
        List<String> lines = Files.readAllLines(collectorLog);
        double pauseMillis = longestPauseMillis(lines.subList(readLines, lines.size()));
        readLines = lines.size();
        try (Stream<Path> files = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return new Sample.Footprint(
                    ioCounter(pid, "write_bytes"),
                    diskBytes,
                    liveBytes(histogram),
                    pauseMillis,
                    files.count(),
                    ProcessMemory.peak(pid));
        }
    }

    /** Leaves out the fillers, with which a collector covers garbage that is not worth compacting. */
    static long liveBytes(String histogram) {
        return CLASS_BYTES
                .matcher(histogram)
                .results()
                .filter(line -> !line.group(2).contains("jdk.internal.vm.Filler"))
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .sum();
    }

    /** Leaves out the collections that measuring the heap has caused. */
    static double longestPauseMillis(List<String> collectorLog) {
        return collectorLog.stream()
                .filter(line -> !line.contains("Heap Inspection"))
                .flatMap(line -> PAUSE.matcher(line).results())
                .mapToDouble(pause -> Double.parseDouble(pause.group(1)))
                .max()
                .orElse(0);
    }

    static long ioCounter(long pid, String name) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/io")).stream()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }
}
