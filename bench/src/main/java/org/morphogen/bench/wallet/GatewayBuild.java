package org.morphogen.bench.wallet;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;

/** A build of the gateway. */
public record GatewayBuild(Path launcher) {
    /** Fails at once, and not after hours of journeys, if the launcher cannot start a gateway. */
    public static GatewayBuild of(Path launcher) throws IOException, InterruptedException {
        Process help = new ProcessBuilder(launcher.toString(), "gateway", "--help")
                .redirectErrorStream(true)
                .start();
        String printed = new String(help.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (help.waitFor() != 0) {
            throw FailureReason.SETTINGS_INVALID.because(launcher + " cannot start a gateway: " + printed.strip());
        }
        return new GatewayBuild(launcher);
    }
}
