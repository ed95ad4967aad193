package org.morphogen.gateway.helios;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.gateway.npm.Npm;

class HeliosInstallationTest {
    @TempDir
    private Path named;

    private Path folder;
    private Path library;

    /** Lays out what an earlier run has installed, so that npm is not needed. */
    @BeforeEach
    void installed() throws IOException {
        folder = chmod(Files.createDirectory(named.resolve("helios")), "rwxr-xr-x");
        for (String name : List.of("package.json", "package-lock.json", "helios.mjs")) {
            try (InputStream in = requireNonNull(Helios.class.getResourceAsStream(name))) {
                chmod(Files.write(folder.resolve(name), in.readAllBytes()), "rw-r--r--");
            }
        }
        chmod(Files.createFile(folder.resolve("installed")), "rw-r--r--");
        Path modules = chmod(Files.createDirectory(folder.resolve("node_modules")), "rwxr-xr-x");
        library = chmod(Files.createFile(modules.resolve("lib.mjs")), "rw-r--r--");
    }

    @Test
    void aLibraryThatOthersCanWriteIsRefused() throws IOException {
        chmod(library, "rw-rw-rw-");

        assertThatThrownBy(() -> HeliosInstallation.install(folder, Npm.Source.REGISTRY))
                .hasMessageContainingAll("Other users", "lib.mjs");
    }

    @Test
    void aNamedFolderThatOthersCanWriteIsRefused() throws IOException {
        chmod(named, "rwxrwxrwx");

        assertThatThrownBy(() -> HeliosInstallation.install(folder, Npm.Source.REGISTRY))
                .hasMessageContaining("Other users");
    }

    @Test
    void theFolderIsClosedToOthersSoThatTheUmaskDoesNotMatter() throws IOException {
        HeliosInstallation.install(folder, Npm.Source.REGISTRY);
        chmod(library, "rw-rw-rw-");
        HeliosInstallation.install(folder, Npm.Source.REGISTRY);

        assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    private static Path chmod(Path path, String mode) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }
}
