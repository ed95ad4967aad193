package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** A small disk for a test to fill. */
record SmallDisk(Path folder) implements AutoCloseable {
    private static final int SPARE_BYTES = 64 << 10;

    /** Mounts the disk. Only root may; without root the test is skipped, and in CI it fails. */
    static SmallDisk mount(Path folder) throws IOException {
        return mount(folder, 16);
    }

    static SmallDisk mount(Path folder, int mebibytes) throws IOException {
        Files.createDirectories(folder);
        boolean mounted = run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", folder.toString());
        assumeTrue(mounted || "true".equals(System.getenv("CI")), "mounting a disk needs root");
        assertThat(mounted).as("a disk at %s", folder).isTrue();
        return new SmallDisk(folder);
    }

    /** Leaves next to no room. */
    void fill() throws IOException {
        fill(SPARE_BYTES);
    }

    /** Leaves no more room than that. */
    void fill(int spareBytes) throws IOException {
        int room = Math.max(0, (int) folder.toFile().getUsableSpace() - spareBytes);
        Files.write(folder.resolve("fill"), new byte[room], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Leaves no byte, although others write meanwhile. */
    void exhaust() throws IOException {
        assertThat(run("dd", "if=/dev/zero", "of=" + folder.resolve("fill"), "bs=1M", "count=1024"))
                .as("all of it fits")
                .isFalse();
    }

    /** Takes back what {@link #fill} did. */
    void free() throws IOException {
        Files.deleteIfExists(folder.resolve("fill"));
    }

    /** Deletes all files. */
    void empty() throws IOException {
        try (Stream<Path> inside = Files.walk(folder)) {
            for (Path file : inside.filter(each -> !each.equals(folder))
                    .sorted(Comparator.reverseOrder())
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() throws IOException {
        assertThat(run("umount", folder.toString()))
                .as("%s is unmounted", folder)
                .isTrue();
    }

    private static boolean run(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.onExit().join().exitValue() == 0;
    }
}
