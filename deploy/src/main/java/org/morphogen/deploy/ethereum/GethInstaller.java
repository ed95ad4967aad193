package org.morphogen.deploy.ethereum;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;

/** Finds a geth on this machine, or builds one with Go. */
public final class GethInstaller {
    /** The same as in {@code .ci/geth.sh}, which builds it into the same folder. */
    static final String VERSION = "v1.17.12";

    private static final Duration MAX_BUILD_TIME = Duration.ofMinutes(30);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

    private final Map<String, String> environment;

    public GethInstaller(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Returns the program; fails with UNAVAILABLE if there is neither geth nor Go, or the build fails.
     *
     * @param notice hears of a build before it begins, and while it lasts
     */
    public Path find(Consumer<String> notice) throws InterruptedException {
        Path folder = Optional.ofNullable(environment.get("XDG_CACHE_HOME"))
                .filter(path -> !path.isEmpty())
                .map(Path::of)
                .orElseGet(() -> Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".cache"))
                .resolve("morphogen/geth-" + VERSION)
                .toAbsolutePath();
        Path built = folder.resolve("geth");
        Optional<Path> found = Optional.ofNullable(environment.get(Geth.VARIABLE))
                .filter(path -> !path.isEmpty())
                .map(Path::of)
                .or(() -> Optional.of(built).filter(Files::isExecutable))
                .or(() -> onPath("geth"));
        if (found.isPresent()) {
            return found.get();
        }
        Path go = onPath("go").orElseThrow(() -> FailureReason.UNAVAILABLE.because("neither geth nor Go is installed"));
        notice.accept("Building geth " + VERSION + " into " + folder
                + "; that takes about five minutes, once. To skip this," + " add --chain recorded.");
        build(go, folder, notice);
        return built;
    }

    private Optional<Path> onPath(String name) {
        return Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    private static void build(Path go, Path folder, Consumer<String> notice) throws InterruptedException {
        Path log = folder.resolve("build.log");
        try {
            ProcessBuilder command = new ProcessBuilder(
                            go.toString(), "install", "github.com/ethereum/go-ethereum/cmd/geth@" + VERSION)
                    .directory(Files.createDirectories(folder).toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            command.environment().put("GOBIN", folder.toString());
            Process process = command.start();
            try {
                Duration waited = Duration.ZERO;
                while (waited.compareTo(MAX_BUILD_TIME) < 0 && !process.waitFor(PROGRESS_INTERVAL)) {
                    waited = waited.plus(PROGRESS_INTERVAL);
                    notice.accept("  %d:%02d  building geth".formatted(waited.toMinutes(), waited.toSecondsPart()));
                }
                if (process.isAlive() || process.exitValue() != 0) {
                    throw FailureReason.UNAVAILABLE.because("Go could not build geth; see " + log);
                }
            } finally {
                process.destroy();
            }
        } catch (IOException e) {
            throw FailureReason.UNAVAILABLE
                    .because("Go could not build geth in " + folder)
                    .causedBy(e);
        }
    }
}
