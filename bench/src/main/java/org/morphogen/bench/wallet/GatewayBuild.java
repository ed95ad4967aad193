package org.morphogen.bench.wallet;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;

/**
 * A build of the gateway.
 *
 * @param takesList whether it knows public contracts; an earlier one plays the same journeys without a list
 * @param remembersValues whether it can keep values across a restart
 */
public record GatewayBuild(Path launcher, boolean takesList, boolean remembersValues) {
    static final String LIST_FLAG = "--public-contracts";
    static final String VALUES_FLAG = "--remember-values";

    /** Asks the launcher what its gateway can do. */
    public static GatewayBuild of(Path launcher) throws IOException, InterruptedException {
        Process help = new ProcessBuilder(launcher.toString(), "gateway", "--help")
                .redirectErrorStream(true)
                .start();
        String printed = new String(help.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (help.waitFor() != 0) {
            throw FailureReason.SETTINGS_INVALID.because(launcher + " cannot start a gateway: " + printed.strip());
        }
        return new GatewayBuild(launcher, printed.contains(LIST_FLAG), printed.contains(VALUES_FLAG));
    }
}
