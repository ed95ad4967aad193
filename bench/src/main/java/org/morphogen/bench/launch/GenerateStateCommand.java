package org.morphogen.bench.launch;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.morphogen.bench.building.MainnetLikeState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code morphogen bench state}: writes a made state of any size. */
@Command(
        name = "state",
        description = {
            "Writes a synthetic state like mainnet's, in the format of 'geth db export snapshot', with code.",
            "Accounts, slots per contract, values and code are distributed as on mainnet."
        },
        mixinStandardHelpOptions = true)
final class GenerateStateCommand implements Callable<Integer> {
    @Option(names = "--leaves", required = true, description = "Accounts and slots together, at least 1000.")
    private long leaves;

    @Option(names = "--out", required = true, description = "File to write; - writes to standard output.")
    private Path out = Path.of("-");

    @Option(names = "--seed", defaultValue = "1", description = "Random seed for the state (${DEFAULT-VALUE}).")
    private long seed;

    @Override
    public Integer call() throws Exception {
        MainnetLikeState state = new MainnetLikeState(Math.max(1000, leaves), seed);
        if (out.equals(Path.of("-"))) {
            state.write(System.out);
        } else {
            try (OutputStream file = Files.newOutputStream(out)) {
                state.write(file);
            }
        }
        return 0;
    }
}
