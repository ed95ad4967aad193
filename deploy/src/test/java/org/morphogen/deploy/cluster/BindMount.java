package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;

/** A folder that is mounted over another, as a disk would be. Without root the test is skipped, and in CI it fails. */
record BindMount(Path at) implements AutoCloseable {
    static BindMount of(Path disk, Path at) throws IOException {
        return mount("bind", disk, at);
    }

    static BindMount readOnly(Path disk, Path at) throws IOException {
        // The option ro takes effect a moment late, but a bind mount of a read-only mount is never writable.
        try (BindMount source = mount("bind,ro", disk, disk)) {
            return of(source.at(), at);
        }
    }

    private static BindMount mount(String options, Path disk, Path at) throws IOException {
        boolean mounted = run("mount", "-o", options, disk.toString(), at.toString());
        assumeTrue(mounted || "true".equals(System.getenv("CI")), "mounting a disk needs root");
        assertThat(mounted).as("a disk at %s", at).isTrue();
        return new BindMount(at);
    }

    void allowWrites() throws IOException {
        assertThat(run("mount", "-o", "remount,bind,rw", at.toString())).isTrue();
    }

    /** A party may still have files open. */
    @Override
    public void close() throws IOException {
        assertThat(run("umount", "--lazy", at.toString())).isTrue();
    }

    private static boolean run(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.onExit().join().exitValue() == 0;
    }
}
