package org.morphogen.coordinator.feed.recording;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.util.Arrays;

/**
 * Finds the lines of a file of recorded blocks by their number. Reads the whole file once to learn where each line
 * begins, and needs 8 bytes of heap for each.
 */
final class LineIndex {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int FIRST_LINES = 1024;

    private final RandomAccessFile file;
    /** The offset in the file at which each line begins, followed by the end of the last line. */
    private long[] starts = new long[FIRST_LINES];

    private int lines;
    /** Number of complete lines. A partial one may follow. */
    private int whole;

    private LineIndex(RandomAccessFile file) {
        this.file = file;
    }

    /** Reads a file to find its lines. The file stays open. */
    static LineIndex of(RandomAccessFile file) throws IOException {
        LineIndex found = new LineIndex(file);
        found.readOn();
        return found;
    }

    /** Finds the lines that were added since. A line that had no end is looked at again. */
    void readOn() throws IOException {
        lines = whole;
        long at = starts[lines];
        file.seek(at);
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int read = file.read(buffer); read >= 0; read = file.read(buffer)) {
            for (int i = 0; i < read; i++) {
                if (buffer[i] == '\n') {
                    end(at + i + 1);
                }
            }
            at += read;
        }
        whole = lines;
        if (at > starts[lines]) {
            end(at);
        }
    }

    int whole() {
        return whole;
    }

    int count() {
        return lines;
    }

    InputStream line(int index) {
        return new FileRangeInputStream(file, starts[index], starts[index + 1]);
    }

    private void end(long next) {
        if (lines + 1 == starts.length) {
            starts = Arrays.copyOf(starts, 2 * starts.length);
        }
        starts[++lines] = next;
    }
}
