package org.morphogen.coordinator.building.state;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import org.morphogen.coordinator.building.input.InputStreams;
import org.morphogen.coordinator.building.input.TableInput;

/** A stream with a state, unpacked, that knows its name and how much of it has been read. Not thread-safe. */
final class StateInput implements Closeable {

    private final TableInput input;
    private final InputStream unpacked;
    private volatile long bytesRead;

    /** Opens the input from its start. */
    StateInput(TableInput input) throws IOException {
        this.input = input;
        this.unpacked = InputStreams.unpacked(InputStreams.metered(input.open(), read -> bytesRead = read));
    }

    /** Returns the input's name for messages. */
    String name() {
        return input.name();
    }

    /** Returns the unpacked input. It supports marks. */
    InputStream stream() {
        return unpacked;
    }

    boolean isPipe() {
        return input.isPipe();
    }

    /** Returns how many bytes have been read, before unpacking. */
    long bytesRead() {
        return bytesRead;
    }

    /** Returns how many bytes there are before unpacking; 0 if unknown. */
    long bytes() {
        return input.bytes();
    }

    @Override
    public void close() throws IOException {
        unpacked.close();
    }
}
