package org.morphogen.coordinator.building.input;

import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.function.LongConsumer;
import java.util.zip.ZipException;
import org.morphogen.coordinator.building.records.RecordWriter;
import org.morphogen.coordinator.building.table.RowContent;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.row.RowSchema;
import org.morphogen.runtime.text.BadText;

/** Reads the input of a table from CSV or JSON lines: checks every entry and writes it to a file with records. */
public final class TableInputReader {
    private TableInputReader() {}

    /**
     * Reads a table's input to its end. Adds errors in the input to {@code errors}; the records cannot be used then.
     *
     * @param records the file to write, and {@code lines} the one for the line numbers
     * @param bytesRead receives the number of bytes read so far, before decompression
     */
    public static ReadTable read(
            TableInput input,
            InputFormat format,
            RowSchema schema,
            Path records,
            LineNumbers lines,
            InputErrors errors,
            LongConsumer bytesRead)
            throws IOException {
        MessageDigest sha256 = Sha256.digest();
        try (RecordWriter writer = new RecordWriter(records);
                DataOutputStream numbers = LineNumbers.write(lines.file());
                DataOutputStream addresses = LineNumbers.write(lines.addresses())) {
            Target target =
                    new Target(input.name(), schema, new EntryEncoder(schema), writer, numbers, addresses, errors);
            try (InputStream raw = InputStreams.metered(input.open(), bytesRead);
                    InputStream in = new DigestInputStream(InputStreams.unpacked(raw), sha256)) {
                format.reader().read(in, Columns.of(schema), target);
            } catch (BadText e) {
                errors.add(input.name(), e.line(), e.reason());
            } catch (ZipException | EOFException e) {
                errors.add(input.name(), "cannot be decompressed: " + e.getMessage());
            }
            writer.finish();
            return new ReadTable(writer.records(), Bytes32.of(sha256.digest()));
        }
    }

    private record Target(
            String input,
            RowSchema schema,
            EntryEncoder encoder,
            RecordWriter records,
            DataOutputStream lines,
            DataOutputStream addresses,
            InputErrors errors)
            implements EntryHandler {
        @Override
        public void entry(long line, EntryFields fields) throws IOException {
            byte[] key;
            try {
                key = encoder.encode(fields);
            } catch (MorphogenException e) {
                error(line, String.valueOf(e.getMessage()));
                return;
            }
            records.add(key, RowContent.of(schema, encoder.row()));
            lines.writeLong(line);
            if (fields.has(Column.ADDRESS)) {
                addresses.write(FieldParser.address(fields));
            }
        }

        @Override
        public void error(long line, String reason) {
            errors.add(input, line, reason);
        }
    }
}
