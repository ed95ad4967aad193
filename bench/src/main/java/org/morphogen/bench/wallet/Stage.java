package org.morphogen.bench.wallet;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.morphogen.bench.follow.FollowChainBench;
import org.morphogen.coordinator.feed.account.SlotChange;

/**
 * What all gateways of a run share.
 *
 * @param settings the client settings that lead to the parties, through the meter
 * @param timeout how long a request may take
 */
record Stage(
        Path folder,
        Path settings,
        FollowChainBench parties,
        Meter meter,
        Portfolio portfolio,
        Duration timeout,
        Fork fork) {
    private static final int CHANGED_ACCOUNTS = 100;
    private static final int CHANGED_SLOTS = 200;
    private static final String EVM_SCRIPTS = "evm-*.mjs";

    /** Returns the same parties and gateways under other rules. No block of Osaka can follow one of Amsterdam. */
    Stage under(Fork later) {
        return new Stage(folder, settings, parties, meter, portfolio, timeout, later);
    }

    /** Adds a block that has these writes among others, and returns its number. */
    long addBlock(List<SlotChange> writes) {
        return parties.addBlock(CHANGED_ACCOUNTS, CHANGED_SLOTS, writes, fork == Fork.AMSTERDAM);
    }

    /** Returns a folder for a gateway that has nothing but the EVM, which takes npm a while to make. */
    Path newGatewayFolder() throws IOException {
        Path own = Files.createTempDirectory(folder, "gateway-");
        copyEvm(folder, own);
        return own;
    }

    /** Keeps a gateway's EVM for later ones. */
    void keepEvm(Path gatewayFolder) throws IOException {
        copyEvm(gatewayFolder, folder);
    }

    private static void copyEvm(Path from, Path to) throws IOException {
        try (DirectoryStream<Path> scripts = Files.newDirectoryStream(from, EVM_SCRIPTS)) {
            for (Path script : scripts) {
                if (Files.notExists(to.resolve(script.getFileName()))) {
                    Files.copy(script, to.resolve(script.getFileName()));
                }
            }
        }
    }
}
