package org.morphogen.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** How much memory a process occupies, as Linux tells it. Huge pages count too, which it reports separately. */
public final class ProcessMemory {
    private ProcessMemory() {}

    /** Returns the bytes that the process occupies now. */
    public static long resident(long pid) throws IOException {
        return bytes(pid, "VmRSS:");
    }

    /** Returns the most bytes that the process has occupied. */
    public static long peak(long pid) throws IOException {
        return bytes(pid, "VmHWM:");
    }

    private static long bytes(long pid, String name) throws IOException {
        long kilobytes = 0;
        for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"))) {
            if (line.startsWith(name) || line.startsWith("HugetlbPages:")) {
                kilobytes += Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        return kilobytes << 10;
    }
}
