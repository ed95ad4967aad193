package org.morphogen.transport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a warning, once for each file, if every user of the machine can read a private key. */
final class KeyFileCheck {
    private static final Logger LOG = LoggerFactory.getLogger(KeyFileCheck.class);
    private static final Set<Path> WARNED = ConcurrentHashMap.newKeySet();

    private KeyFileCheck() {}

    static void check(Path privateKey) {
        if (isPublic(privateKey) && WARNED.add(privateKey)) {
            LOG.warn(
                    "tls.privateKey: every user of this machine can read {} and impersonate this process."
                            + " Run: chmod o-rwx {}",
                    privateKey,
                    privateKey);
        }
    }

    private static boolean isPublic(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
