package org.morphogen.node.cuda;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads NVIDIA's driver library and JCuda, the Java binding to it, once in a process. */
final class DriverLibrary {
    private static final String DRIVER = "libcuda.so.1";
    private static final String TEMPORARY_FILES = "java.io.tmpdir";

    private static final Pattern ERROR = Pattern.compile("^[a-z.]+[A-Za-z]+(Error|Exception): ");
    private static final Pattern MISSING_LIBRARY = Pattern.compile(" (lib[^ /]+): cannot open shared object");
    private static final Logger LOG = LoggerFactory.getLogger(DriverLibrary.class);

    private static boolean loaded;
    /**
     * Why JCuda could not be loaded; empty otherwise. Kept here because the JVM reports the cause only at the first
     * attempt to load a class.
     */
    private static Optional<String> unusable = Optional.empty();

    private DriverLibrary() {}

    /**
     * Loads JCuda, the binding to NVIDIA's driver, unless it is loaded already. Returns an empty value if the driver
     * can be called, else why not, in one sentence. If there was no driver, the next call looks for it again.
     *
     * @param binding makes JCuda load its library
     */
    static synchronized Optional<String> load(Runnable binding) {
        if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).equals("linux")
                || !System.getProperty("os.arch").equals("amd64")) {
            return Optional.of("the CUDA engine runs only on Linux on x86_64.");
        }
        if (!DriverLibrary.class.getModule().isNativeAccessEnabled()) {
            return Optional.of("pass --enable-native-access=ALL-UNNAMED to the JVM.");
        }
        if (!hasDriver()) {
            return Optional.of("there is no NVIDIA driver (" + DRIVER + "); install a driver for CUDA 13.0 or newer.");
        }
        if (!loaded && unusable.isEmpty()) {
            unusable = tryToLoad(binding);
            loaded = unusable.isEmpty();
        }
        return unusable;
    }

    /** Whether NVIDIA's driver is installed. Checked first, so that JCuda is not loaded on machines without one. */
    @SuppressWarnings("restricted")
    private static boolean hasDriver() {
        try {
            SymbolLookup.libraryLookup(DRIVER, Arena.global());
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static Optional<String> tryToLoad(Runnable binding) {
        try {
            loadPrivately(binding);
            return Optional.empty();
        } catch (IOException | LinkageError e) {
            Matcher missing = MISSING_LIBRARY.matcher(e.toString());
            return Optional.of("JCuda's binding to the NVIDIA driver cannot be loaded"
                    + (missing.find()
                            ? " without " + missing.group(1) + "; install that library."
                            : " (" + cause(e) + "); java.io.tmpdir must be writable and allow running programs."));
        }
    }

    /**
     * Loads JCuda's native library from a new temporary folder. JCuda writes the library under a fixed name into the
     * folder for temporary files, unless that file exists. In a shared folder the file could come from another user, or
     * another process could still be writing it.
     */
    private static void loadPrivately(Runnable binding) throws IOException {
        String shared = System.getProperty(TEMPORARY_FILES);
        Path folder = Files.createTempDirectory("morphogen-");
        System.setProperty(TEMPORARY_FILES, folder.toString());
        try {
            binding.run();
        } finally {
            System.setProperty(TEMPORARY_FILES, shared);
            delete(folder);
        }
    }

    /**
     * Deletes the temporary folder from which JCuda's library was loaded. Files that cannot be deleted stay, since they
     * do no harm.
     */
    private static void delete(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(folder);
        } catch (IOException e) {
            LOG.debug("Temporary folder {} could not be deleted: {}", folder, e.getMessage());
        }
    }

    /**
     * Returns the cause from JCuda's error message: its last line that names an error. The message also contains stack
     * traces.
     */
    private static String cause(Throwable failure) {
        return failure.toString()
                .lines()
                .map(String::strip)
                .filter(line -> ERROR.matcher(line).find())
                .reduce((first, last) -> last)
                .orElseGet(() ->
                        String.valueOf(failure.getMessage()).lines().findFirst().orElse(""));
    }
}
