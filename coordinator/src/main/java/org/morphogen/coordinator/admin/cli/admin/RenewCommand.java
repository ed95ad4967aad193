package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.RenewRequest;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen admin renew}: replaces what is served by a generation with more room. picocli sets the fields. */
@Command(
        name = "renew",
        mixinStandardHelpOptions = true,
        description = {
            "Build and serve the party's next generation from its own tables at one block, with new hash seeds and"
                    + " room for growth. Lookups and block processing continue.",
            "Run the same command at the other party: both must build from the same block. 'morphogen admin status'"
                    + " shows the progress."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done; the party continues in the background", "1:failed; nothing changed", "2:usage"},
        footer = "JSON: blockNumber, 0 if none is named.")
final class RenewCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Option(
            names = "--block",
            paramLabel = "N",
            description = "The block to build from, one that clients can still ask for or a later one. Default: a"
                    + " round number, 50 to 150 blocks from now.")
    private @Nullable Long block;

    @Option(
            names = "--undo",
            description = "Forget the block that was named, unless the next generation is already served.")
    private boolean undo;

    /** The JSON document. */
    record Renewed(long blockNumber) {}

    @Override
    public Integer call() {
        RenewRequest.Builder request = RenewRequest.newBuilder().setUndo(undo);
        if (block != null) {
            request.setBlockNumber(block);
        }
        long next = admin.client(TIMEOUT)
                .askLeader(stub -> stub.renew(request.build()))
                .getBlockNumber();
        admin.output().print(new Renewed(next), RenewCommand::text);
        return ExitCode.OK;
    }

    private static String text(Renewed renewed) {
        return renewed.blockNumber() == 0
                ? "No block is named for the next generation any more."
                : ("The next generation is built from block %1$d. 'morphogen admin status' shows the progress.\nThe"
                                + " other party must do the same: morphogen admin renew --block %1$d")
                        .formatted(renewed.blockNumber());
    }
}
