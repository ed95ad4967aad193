package org.morphogen.bench.launch;

import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import picocli.CommandLine.Option;

/** The options of the benchmarks that share a made state with real tokens. */
final class StateOptions {
    private static final int MIN_LEAVES = 100_000;

    @Option(
            names = "--leaves",
            defaultValue = "100000000",
            description = "Accounts and slots in the state, the tokens' holders included (${DEFAULT-VALUE}).")
    private int leaves;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keep the state in this folder for later runs. It must be on the same file system as"
                    + " temporary files.")
    private Optional<Path> keep = Optional.empty();

    int leaves() {
        if (leaves < MIN_LEAVES) {
            throw FailureReason.SETTINGS_INVALID.because("--leaves must be at least " + MIN_LEAVES + ".");
        }
        return leaves;
    }

    Optional<Path> keep() {
        return keep;
    }
}
