package org.morphogen.bench.endurance;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/** A script around a release's launcher. Its processes log their garbage collections, and their disk can be slowed. */
final class InstrumentedLauncher {
    private final Path folder;

    InstrumentedLauncher(Path launcher, Path folder, boolean canSlowDisk) throws IOException, InterruptedException {
        this.folder = Files.createDirectories(folder);
        Files.createSymbolicLink(folder.resolve("launcher"), launcher.toAbsolutePath());
        Files.writeString(script(), """
                #!/bin/sh
                here=$(dirname -- "$0")
                export MORPHOGEN_NO_BUILD=1 MORPHOGEN_JAVA_OPTS="$MORPHOGEN_JAVA_OPTS -Xlog:gc:file=$here/gc-%p.log::filecount=0"
                [ ! -f "$here/slow-disk.so" ] || export LD_PRELOAD="$here/slow-disk.so" SLOW_DISK_SWITCH="$here/slow"
                exec "$here/launcher" "$@"
                """);
        Files.setPosixFilePermissions(script(), PosixFilePermissions.fromString("rwx------"));
        if (canSlowDisk) {
            compileSlowDisk();
        }
    }

    private void compileSlowDisk() throws IOException, InterruptedException {
        Path source = folder.resolve("slow-disk.c");
        try (InputStream in = Objects.requireNonNull(InstrumentedLauncher.class.getResourceAsStream("slow-disk.c"))) {
            Files.copy(in, source);
        }
        Programs.output("cc", "-shared", "-fPIC", "-o" + folder.resolve("slow-disk.so"), source.toString());
    }

    Path script() {
        return folder.resolve("morphogen");
    }

    Path collectorLog(long pid) {
        return folder.resolve("gc-" + pid + ".log");
    }

    void slowDisk() throws IOException {
        Files.createFile(folder.resolve("slow"));
    }
}
