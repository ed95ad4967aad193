package org.morphogen.deploy.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** Finds the files of the demo's page: a release has them, a clone makes them with npm. */
final class PageFiles {
    private static final int MAX_SECONDS = 180;

    private PageFiles() {}

    /**
     * Returns the folder that has {@code index.html}, {@code style.css} and {@code page.js}. Fails with UNAVAILABLE if they have
     * to be made and cannot be.
     *
     * @param launcher the script that started this program
     * @param work where a clone makes them; must not exist yet
     */
    static Path find(Path launcher, Path work) {
        Path script = launcher.resolveSibling("client-lib/typescript/page/build.sh");
        if (Files.notExists(script)) {
            return launcher.resolveSibling("../lib/page");
        }
        try {
            make(script, work);
            return work.resolve("finished");
        } catch (IOException e) {
            throw unavailable(String.valueOf(e.getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted", e);
        }
    }

    private static void make(Path script, Path work) throws IOException, InterruptedException {
        Path log = Files.createDirectories(work).resolve("build.log");
        Process process = new ProcessBuilder("sh", script.toString(), work.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("npm took more than " + MAX_SECONDS + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException(Files.readString(log).strip());
            }
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static MorphogenException unavailable(String why, Exception cause) {
        return FailureReason.UNAVAILABLE
                .because("The page for browsers needs Node.js 20 or newer with npm: " + why + ".")
                .causedBy(cause);
    }
}
