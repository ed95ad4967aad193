package org.morphogen.bench.building;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.morphogen.rlp.Rlp;

/** Writes entries of geth's database in the format of {@code geth db export}. Not thread-safe. */
public final class ExportWriter {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final byte[] ADD = Rlp.string(new byte[0]);

    private final OutputStream out;

    /** Begins an export. */
    public ExportWriter(OutputStream out) throws IOException {
        this.out = new BufferedOutputStream(out, BUFFER_BYTES);
        this.out.write(Rlp.list(text("gethdbdump"), ADD, text("snapshot"), ADD));
    }

    private static byte[] text(String text) {
        return Rlp.string(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Writes an entry whose key has a letter for its kind and two parts, of which the second may be empty. */
    public void write(char kind, byte[] key, byte[] secondKey, byte[] value) throws IOException {
        byte[] whole = new byte[1 + key.length + secondKey.length];
        whole[0] = (byte) kind;
        System.arraycopy(key, 0, whole, 1, key.length);
        System.arraycopy(secondKey, 0, whole, 1 + key.length, secondKey.length);
        out.write(ADD);
        out.write(Rlp.string(whole));
        out.write(Rlp.string(value));
    }

    /** Passes all that was written on to the stream. */
    public void flush() throws IOException {
        out.flush();
    }
}
