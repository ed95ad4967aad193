package org.morphogen.deploy.launch;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.client.round.PlainKey;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.round.RoundPlan;
import org.morphogen.runtime.text.BadText;
import org.morphogen.runtime.text.CsvColumns;
import org.morphogen.runtime.text.CsvHeader;
import org.morphogen.runtime.text.CsvTable;
import org.morphogen.runtime.text.TextReader;

/** The pairs in a publisher's CSV file. Secret. */
final class RoundInput {
    private static final CsvColumns COLUMNS = new CsvColumns(List.of("key", "value"), List.of(), CsvColumns.ANY_KEY);
    /** The heap that a pair takes besides its bytes. */
    private static final int PAIR_BYTES = 128;
    /** The heap that a sealed record takes besides its value. */
    private static final int RECORD_BYTES = 64;

    private final Map<PlainKey, byte[]> pairs = new LinkedHashMap<>();
    private final long roomForRecords;
    private long room;
    private int longestValue;
    private long lineOfLongest;

    private RoundInput(long room) {
        this.room = room;
        this.roomForRecords = room * 3 / 4;
    }

    /**
     * Reads a file; fails with REQUEST_INVALID, naming line and cause.
     *
     * @param room the heap that the pairs may take
     */
    static RoundInput read(Path file, long room) {
        RoundInput input = new RoundInput(room);
        try (InputStream in = Files.newInputStream(file)) {
            if (Files.size(file) > 2 * room) {
                throw invalid("the file is larger than the heap; a round has at most " + RoundPlan.MAX_PAIRS
                        + " pairs. If the file is within that limit, increase the heap, for example with"
                        + " MORPHOGEN_JAVA_OPTS=-Xmx8g");
            }
            BufferedReader text = TextReader.open(in);
            CsvHeader header = CsvHeader.require(text, COLUMNS);
            if (PlainPairs.isUnder(header)) {
                PlainPairs.read(text, header, input::add);
            } else {
                input.addAll(new CsvTable(text, header));
            }
        } catch (NoSuchFileException e) {
            throw invalid("there is no file " + file);
        } catch (BadText e) {
            throw invalid(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw invalid(file + " cannot be read as a file").causedBy(e);
        }
        return input;
    }

    /** Returns the pairs, unless a value is longer than the round takes. */
    Map<PlainKey, byte[]> pairsFor(int valueBytes) {
        if (longestValue > valueBytes) {
            throw invalid("line " + lineOfLongest + ": the value has " + longestValue
                    + " bytes, but the round was started with --value-bytes " + valueBytes);
        }
        // Publishing pads every value, and holds each record twice.
        if (2L * pairs.size() * (valueBytes + RECORD_BYTES) > roomForRecords) {
            throw invalid(pairs.size() + " values padded to " + valueBytes
                    + " bytes do not fit into the heap; increase it, for example with MORPHOGEN_JAVA_OPTS=-Xmx8g");
        }
        return pairs;
    }

    private void addAll(CsvTable table) throws IOException {
        int key = table.header().place("key");
        int value = table.header().place("value");
        while (table.advance()) {
            if (table.misfit().isPresent()) {
                throw new BadText(table.line(), table.misfit().orElseThrow());
            }
            add(table.line(), table.cell(key), table.cell(value));
        }
    }

    private void add(long line, String key, String text) throws BadText {
        byte[] value = value(line, text);
        if (pairs.put(new TypedKey("--input: line " + line, key).plain(), value) != null) {
            throw new BadText(line, "duplicates the key of an earlier line");
        }
        room -= PAIR_BYTES + key.getBytes(StandardCharsets.UTF_8).length + value.length;
        if (pairs.size() > RoundPlan.MAX_PAIRS) {
            throw new BadText(line, "a round has at most " + RoundPlan.MAX_PAIRS + " pairs");
        }
        if (room < 0) {
            throw new BadText(
                    line,
                    "the pairs read so far fill half of the heap; increase it, for example with"
                            + " MORPHOGEN_JAVA_OPTS=-Xmx8g");
        }
        if (value.length > longestValue) {
            longestValue = value.length;
            lineOfLongest = line;
        }
    }

    private static byte[] value(long line, String text) throws BadText {
        if (TextReader.isGarbled(text)) {
            throw new BadText(line, "is not UTF-8; save the file as UTF-8");
        }
        try {
            return text.startsWith("0x")
                    ? HexFormat.of().parseHex(text.substring(2))
                    : text.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new BadText(line, "the value begins with 0x, but is not an even number of hex digits");
        }
    }

    private static MorphogenException invalid(String why) {
        return FailureReason.REQUEST_INVALID.because("--input: " + why + ".");
    }
}
