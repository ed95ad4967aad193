package org.morphogen.gateway.helios;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.disk.OwnFiles;
import org.morphogen.gateway.disk.PrivateFolder;
import org.morphogen.gateway.npm.Npm;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs the unmodified Helios with npm, in the version that the gateway was tested with. */
final class HeliosInstallation {
    private static final List<String> FILES = List.of("package.json", "package-lock.json", "helios.mjs");
    private static final Logger LOG = LoggerFactory.getLogger(HeliosInstallation.class);
    private static final int MAX_MINUTES = 5;

    private HeliosInstallation() {}

    /**
     * Installs the Helios light client in a folder, unless already installed. Fails with SETTINGS_INVALID if this
     * machine lacks Node.js, or if another user could have changed the files.
     */
    static void install(Path folder, Npm.Source packages) {
        try {
            OwnFiles.requireTree(PrivateFolder.createIfMissing(folder));
            // Set mode 0700 even on an existing folder: depending on the umask, npm's files may be writable by others.
            PrivateFolder.create(folder);
        } catch (IOException e) {
            throw failed(folder, e, "");
        }
        update(folder, packages);
    }

    private static void update(Path folder, Npm.Source packages) {
        try {
            boolean changed = false;
            for (String name : FILES) {
                changed |= write(folder.resolve(name), resource(name));
            }
            Path done = folder.resolve("installed");
            if (changed || !Files.exists(done)) {
                LOG.info("Installing Helios in {}", folder);
                Files.deleteIfExists(done);
                try (Npm npm = new Npm("npm", packages)) {
                    npm.install("its packages", folder, Duration.ofMinutes(MAX_MINUTES));
                }
                Files.createFile(done);
            }
        } catch (IOException | MorphogenException e) {
            throw failed(folder, e, packages.advice("npm ci --ignore-scripts --prefix " + folder));
        }
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(HeliosInstallation.class.getResourceAsStream(name))) {
            return in.readAllBytes();
        }
    }

    /** Writes {@code content} to a file, unless the file already matches. Returns whether the file changed. */
    private static boolean write(Path file, byte[] content) throws IOException {
        if (Files.exists(file) && Arrays.equals(Files.readAllBytes(file), content)) {
            return false;
        }
        Files.write(file, content);
        return true;
    }

    private static MorphogenException failed(Path folder, Exception cause, String advice) {
        return FailureReason.SETTINGS_INVALID
                .because("It could not be installed in " + folder + ": " + cause.getMessage()
                        + ". It needs Node.js 20 or newer with npm, and its registry." + advice)
                .causedBy(cause);
    }
}
