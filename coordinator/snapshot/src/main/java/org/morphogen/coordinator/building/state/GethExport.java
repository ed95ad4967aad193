package org.morphogen.coordinator.building.state;

import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.ZipException;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;

/**
 * The state as {@code geth db export snapshot} writes it: a list that names the format, then for each entry of geth's
 * database three strings: operation, key and value. What is neither account, slot nor code is skipped. A file with code
 * alone has the same form.
 */
final class GethExport implements StateSource {
    /** The text that stands near the beginning of every export. */
    static final String MAGIC = "gethdbdump";

    /** The text follows the heads of the list and of itself. */
    private static final int MAGIC_AT = 2;

    private static final int BUFFER_BYTES = 1 << 20;
    private static final int SHORT_STRING = 0x80;
    private static final int LONG_STRING = 0xb8;
    private static final int LIST = 0xc0;
    private static final int MAX_LENGTH_BYTES = 3;

    private final StateInput in;
    private final Bytes32 headHash;
    private final CRC32C checksum = new CRC32C();
    /** Where the bytes start in the buffer that are not part of the checksum yet. */
    private int unsummed;

    private byte[] buffer = new byte[BUFFER_BYTES];
    /** Where the entry that is being read starts in the buffer. */
    private int start;

    private int next;
    private int limit;
    /** Number of bytes that have left the buffer. */
    private long passed;

    private long entries;
    private int keyAt;
    private int valueAt;
    private int contentAt;
    private int keyBytes;
    private int valueBytes;
    /** Whether {@link #keyAt} and the others describe an entry that was not delivered yet. */
    private boolean ahead;

    /** Begins to read an export, which may be compressed with gzip. */
    GethExport(StateInput in) throws IOException {
        this.in = in;
        readHead();
        this.headHash = Sha256.of(Arrays.copyOf(buffer, next));
    }

    private void readHead() throws IOException {
        try {
            while (limit < BUFFER_BYTES && fill()) {}
            RlpReader head = new RlpReader(buffer, 0, limit).list();
            if (!new String(head.string(), StandardCharsets.ISO_8859_1).equals(MAGIC)) {
                throw new RlpException("it does not begin with " + MAGIC);
            }
            if (head.number() != 0) {
                throw new RlpException("its version is not 0");
            }
            RlpReader all = new RlpReader(buffer, 0, limit);
            all.skip();
            next = all.position();
        } catch (RlpException e) {
            throw invalid("is not a geth database export: " + e.getMessage());
        }
    }

    @Override
    public Optional<StateEntryKind> read(Records batch) throws IOException {
        Optional<StateEntryKind> kind = Optional.empty();
        while (!StateSource.isFull(batch) && (ahead || advance())) {
            ahead = true;
            StateEntryKind found = kind();
            if (kind.isPresent() && kind.get() != found) {
                return kind;
            }
            kind = Optional.of(found);
            batch.add(buffer, keyAt + 1, keyBytes - 1, buffer, valueAt, valueBytes);
            ahead = false;
        }
        return kind;
    }

    @Override
    public Optional<Bookmark> bookmark() {
        int at = ahead ? start : next;
        sumUpTo(at);
        return Optional.of(new Bookmark(headHash, passed + at, ahead ? entries - 1 : entries, checksum.getValue()));
    }

    @Override
    public boolean moveTo(Bookmark place) throws IOException {
        entries = place.entries();
        if (!in.isPipe() && place.bytes() > limit) {
            passed = place.bytes() - limit;
            in.stream().skipNBytes(passed);
        }
        while (passed + limit < place.bytes()) {
            start = limit;
            next = limit;
            need(1);
        }
        next = (int) (place.bytes() - passed);
        return bookmark().equals(Optional.of(place));
    }

    private void sumUpTo(int end) {
        if (in.isPipe()) {
            checksum.update(buffer, unsummed, end - unsummed);
        }
        unsummed = end;
    }

    private StateEntryKind kind() {
        return switch (buffer[keyAt]) {
            case 'a' -> StateEntryKind.ACCOUNT;
            case 'o' -> StateEntryKind.SLOT;
            default -> StateEntryKind.CODE;
        };
    }

    /** Moves to the next entry that is an account, a slot or code; returns false at the end. */
    private boolean advance() throws IOException {
        do {
            start = next;
            if (next == limit && !fill()) {
                return false;
            }
            int operation = readString();
            int operationCode = operation == 0 ? 0 : buffer[contentAt];
            if (operation > 1 || operationCode < 0 || operationCode > 1) {
                throw invalid("has an unknown operation");
            }
            keyBytes = readString();
            keyAt = contentAt;
            valueBytes = readString();
            valueAt = contentAt;
            entries++;
            if (operationCode == 0 && isState()) {
                return true;
            }
        } while (true);
    }

    private boolean isState() {
        if (keyBytes == 0) {
            return false;
        }
        return switch (buffer[keyAt]) {
            case 'a', 'c' -> keyBytes == 1 + StateEntryKind.ACCOUNT.keyBytes();
            case 'o' -> keyBytes == 1 + StateEntryKind.SLOT.keyBytes();
            default -> false;
        };
    }

    /** Reads a string, leaves its place in {@link #contentAt}, and returns its length. */
    private int readString() throws IOException {
        need(1);
        int first = buffer[next] & 0xff;
        if (first < SHORT_STRING) {
            contentAt = next++;
            return 1;
        }
        if (first >= LIST) {
            throw invalid("has a list where a string is expected");
        }
        next++;
        int length = first - SHORT_STRING;
        if (first >= LONG_STRING) {
            int lengthBytes = first - LONG_STRING + 1;
            if (lengthBytes > MAX_LENGTH_BYTES) {
                throw invalid("has a string of more than 16 MiB");
            }
            need(lengthBytes);
            length = 0;
            for (int i = 0; i < lengthBytes; i++) {
                length = length << Byte.SIZE | (buffer[next++] & 0xff);
            }
        }
        need(length);
        contentAt = next;
        next += length;
        return length;
    }

    /** Reads until the buffer has at least {@code bytes} unread bytes. */
    private void need(int bytes) throws IOException {
        while (limit - next < bytes) {
            if (!fill()) {
                throw cutOff(
                        "is truncated in the middle of an entry", "Export the state again, or copy the file again");
            }
        }
    }

    /** Reads more bytes; returns false at the end of the input. Moves the current entry to the buffer's beginning. */
    private boolean fill() throws IOException {
        if (limit == buffer.length) {
            int shift = start;
            sumUpTo(shift);
            unsummed = 0;
            byte[] from = buffer;
            buffer = shift == 0 ? new byte[2 * buffer.length] : buffer;
            System.arraycopy(from, shift, buffer, 0, limit - shift);
            start = 0;
            next -= shift;
            limit -= shift;
            keyAt -= shift;
            contentAt -= shift;
            passed += shift;
        }
        try {
            int read = in.stream().read(buffer, limit, buffer.length - limit);
            limit += Math.max(0, read);
            return read > 0;
        } catch (EOFException e) {
            throw cutOff("cannot be decompressed: " + e.getMessage(), "Copy the file again");
        } catch (ZipException e) {
            throw invalid("cannot be decompressed: " + e.getMessage() + ". Copy the file again");
        }
    }

    /** Does not advise a new export after a broken pipe, because that would be read from its start. */
    private MorphogenException cutOff(String what, String adviceForFile) {
        String adviceForPipe =
                "Rerun the command and send the same bytes again; a build from standard input resumes where it stopped";
        return invalid(what + ". " + (in.isPipe() ? adviceForPipe : adviceForFile));
    }

    private MorphogenException invalid(String what) {
        return FailureReason.REQUEST_INVALID
                .because(in.name() + ": " + what + " (entry " + (entries + 1) + ", byte " + (passed + start)
                        + " of the decompressed input).")
                .with("entry", Long.toString(entries + 1));
    }

    /** Returns whether input that starts with these bytes is an export. */
    static boolean isExport(byte[] beginning) {
        return new String(beginning, StandardCharsets.ISO_8859_1).startsWith(MAGIC, MAGIC_AT);
    }

    @Override
    public long bytesRead() {
        return in.bytesRead();
    }

    @Override
    public long bytes() {
        return in.bytes();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
