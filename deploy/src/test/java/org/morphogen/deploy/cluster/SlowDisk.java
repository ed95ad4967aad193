package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A control group whose processes read a disk slowly. */
record SlowDisk(Path group) implements AutoCloseable {
    private static final Path GROUPS = Path.of("/sys/fs/cgroup");

    /** Limits reads from the disk of a folder. Skips the test where that is not allowed. */
    static SlowDisk limit(Path folder, long bytesPerSecond) throws IOException {
        boolean version1 = Files.exists(GROUPS.resolve("blkio"));
        Path parent = version1 ? GROUPS.resolve("blkio") : GROUPS;
        Path source = Path.of(Files.getFileStore(folder).name());
        assumeTrue(Files.isWritable(parent) && Files.exists(source), "slowing a disk needs root, and a block device");
        Path block = Path.of("/sys/class/block/" + source.toRealPath().getFileName());
        String device = Files.readString(block.resolve(Files.exists(block.resolve("partition")) ? "../dev" : "dev"))
                .strip();
        Path group = Files.createDirectory(
                parent.resolve("morphogen-test-" + ProcessHandle.current().pid()));
        Files.writeString(
                group.resolve(version1 ? "blkio.throttle.read_bps_device" : "io.max"),
                device + (version1 ? " " : " rbps=") + bytesPerSecond);
        return new SlowDisk(group);
    }

    /** Drops a folder's files from the page cache. */
    static void uncache(Path folder) throws IOException {
        assertThat(new ProcessBuilder(
                                "find",
                                folder.toString(),
                                "-type",
                                "f",
                                "-exec",
                                "dd",
                                "if={}",
                                "iflag=nocache",
                                "count=0",
                                "status=none",
                                ";")
                        .start()
                        .onExit()
                        .join()
                        .exitValue())
                .isZero();
    }

    /** Slows a process and all its children. */
    void add(ProcessHandle parent) throws IOException {
        Files.writeString(group.resolve("cgroup.procs"), Long.toString(parent.pid()));
    }

    @Override
    public void close() throws IOException {
        Files.delete(group);
    }
}
