package org.morphogen.gateway.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the gateway's folder. It holds pending transactions and the trusted checkpoint, which no cleaner of caches may delete. */
public final class DefaultFolder {
    /** A checkout keeps its tools in the folder of earlier releases, and Finder leaves a file there. */
    private static final Pattern NO_WALLET_DATA = Pattern.compile("(jdk|geth|release)-.*|web3py|\\.DS_Store");

    private DefaultFolder() {}

    public static Path ofThisUser() {
        return of(System.getProperty("os.name"), Path.of(System.getProperty("user.home")), System.getenv());
    }

    /** Returns the system's folder for application data, unless only that of earlier releases is in use. */
    static Path of(String system, Path home, Map<String, String> environment) {
        Path earlier = home.resolve(".cache", "morphogen");
        Path usual = earlier;
        if (system.startsWith("Windows")) {
            String local = environment.getOrDefault("LOCALAPPDATA", "");
            usual = (local.isBlank() ? home.resolve("AppData", "Local") : Path.of(local)).resolve("Morphogen");
        } else if (system.startsWith("Mac")) {
            usual = home.resolve("Library", "Application Support", "Morphogen");
        }
        return hasWalletData(earlier) && !hasWalletData(usual) ? earlier : usual;
    }

    private static boolean hasWalletData(Path folder) {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.anyMatch(entry ->
                    !NO_WALLET_DATA.matcher(String.valueOf(entry.getFileName())).matches());
        } catch (IOException _) {
            // The gateway reports a folder that it cannot read, and must not pass it over.
            return Files.exists(folder);
        }
    }
}
