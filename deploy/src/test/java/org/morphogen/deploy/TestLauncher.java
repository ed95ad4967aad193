package org.morphogen.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** The launcher at the root of the checkout. Creates its class archive from the jars under test. */
public final class TestLauncher {
    private static final Path PATH = warmedUp();

    private TestLauncher() {}

    public static Path path() {
        return PATH;
    }

    /**
     * Creates the class archive. Tests also work without it, but then each of their many processes starts a second
     * later.
     */
    private static Path warmedUp() {
        Path launcher = Path.of("..", "morphogen").toAbsolutePath().normalize();
        try {
            ProcessBuilder warmUp = new ProcessBuilder(launcher.toString(), "warm-up").inheritIO();
            warmUp.environment().put("MORPHOGEN_JAVA_HOME", System.getProperty("java.home"));
            warmUp.start().waitFor();
            return launcher;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
