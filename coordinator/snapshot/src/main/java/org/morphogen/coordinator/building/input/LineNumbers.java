package org.morphogen.coordinator.building.input;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/** The number of the input line that each record comes from, in a file: 8 bytes each. A second file has the addresses of accounts. Only messages need them. */
public record LineNumbers(Path file) {
    static DataOutputStream write(Path file) throws IOException {
        return new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    }

    Path addresses() {
        return file.resolveSibling(file.getFileName() + ".addresses");
    }

    /** Returns the address of a record, whose key is only a hash of it; nothing for other keys. */
    public Optional<String> address(long record) {
        if (addresses().toFile().length() == 0) {
            return Optional.empty();
        }
        try (RandomAccessFile all = new RandomAccessFile(addresses().toFile(), "r")) {
            byte[] address = new byte[20];
            all.seek(address.length * record);
            all.readFully(address);
            return Optional.of("0x" + HexFormat.of().formatHex(address));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the line of a record, counted from 1. */
    public long line(long record) {
        try (RandomAccessFile lines = new RandomAccessFile(file.toFile(), "r")) {
            lines.seek(Long.BYTES * record);
            return lines.readLong();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
