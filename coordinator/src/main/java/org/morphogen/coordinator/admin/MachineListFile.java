package org.morphogen.coordinator.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.runtime.disk.DurableFile;

/** The file through which a member's supervisor tells its coordinator of the party's machines. */
public record MachineListFile(Path file) {

    public static MachineListFile beside(Path adminSettings) {
        return new MachineListFile(adminSettings.resolveSibling("run").resolve("machines"));
    }

    /** Returns nothing if the party has no members. */
    public Optional<MachineList> read() {
        try {
            return Optional.of(MachineList.parseFrom(Files.readAllBytes(file)));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    public void write(MachineList machines) throws IOException {
        DurableFile.moveUnsynced(Files.write(Path.of(file + ".tmp"), machines.toByteArray()), file);
    }
}
