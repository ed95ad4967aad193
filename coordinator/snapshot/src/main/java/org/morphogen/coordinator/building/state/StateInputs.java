package org.morphogen.coordinator.building.state;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.failure.FailureReason;

/** Opens the state of a chain, whatever form it has. */
public final class StateInputs {
    private static final int BEGINNING_BYTES = 64;

    /** An object or a comment, after a byte order mark and white space in any encoding. */
    private static final Pattern JSON = Pattern.compile("[\\s\\x00\\xef\\xbb\\xbf\\xfe\\xff]*[{/]");

    private StateInputs() {}

    /**
     * Opens a state, which is recognised by its first bytes: geth's export, or else a genesis file. Either may be compressed
     * with gzip. Fails with REQUEST_INVALID for anything else.
     *
     * @param folder where a genesis file is sorted
     */
    public static StateSource open(TableInput input, Path folder) throws IOException {
        StateInput in = new StateInput(input);
        try {
            byte[] beginning = beginning(in.stream());
            if (GethExport.isExport(beginning)) {
                return new GethExport(in);
            }
            if (JSON.matcher(new String(beginning, StandardCharsets.ISO_8859_1)).lookingAt()) {
                return new GenesisState(in, folder);
            }
            throw FailureReason.REQUEST_INVALID.because(
                    in.name() + ": is neither the output of 'geth db export snapshot' nor a JSON genesis file.");
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    static byte[] beginning(InputStream in) throws IOException {
        in.mark(BEGINNING_BYTES);
        byte[] bytes = in.readNBytes(BEGINNING_BYTES);
        in.reset();
        return bytes;
    }
}
