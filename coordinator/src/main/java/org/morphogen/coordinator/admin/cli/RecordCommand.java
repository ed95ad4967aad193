package org.morphogen.coordinator.admin.cli;

import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.live.JsonRpcFeed;
import org.morphogen.coordinator.feed.recording.BlockRecorder;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.snapshot.BlockInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code morphogen record}: keeps what blocks change, for parties that start from an older snapshot. */
@Command(
        name = "record",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Record the state changes of each new block, until Ctrl-C.",
            "A party whose own execution client no longer has these blocks takes them from the file:",
            "name it as 'blockFile' beside 'ethereumNode'.",
            "If the file exists, recording resumes after its last block."
        })
public final class RecordCommand implements Callable<Integer> {
    /** How long the execution client may be down. Recording resumes if it can still trace the missed blocks. */
    private static final Duration BLOCK_TIMEOUT = Duration.ofDays(1);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--ethereum-node",
            required = true,
            paramLabel = "URL",
            description = "JSON-RPC address of your execution client; it must serve access lists or traces.")
    private URI node = URI.create("");

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FILE",
            description = "File to write, one line for each block.")
    private Path file = Path.of("");

    @Option(
            names = "--after",
            paramLabel = "N",
            description = "Begin after this block. Default: after the execution client's newest.")
    private @Nullable Long after;

    @Option(names = "--until", paramLabel = "N", description = "End after this block. Default: never.")
    private long until = Long.MAX_VALUE;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** What was last said of a failure since the newest recorded block. */
    private String lastWarning = "";

    public RecordCommand() {}

    @Override
    public Integer call() throws InterruptedException {
        try (JsonRpcFeed feed = new JsonRpcFeed(node, FeedLimits.DEFAULT, this::warn)) {
            BlockRecorder recorder = new BlockRecorder(feed, BLOCK_TIMEOUT, this::print);
            if (!Files.exists(file)) {
                recorder.record(base(feed), until, file);
            } else if (after == null) {
                recorder.resume(until, file);
            } else {
                throw FailureReason.SETTINGS_INVALID.because("--after: " + file
                        + " exists, so recording resumes after its last block. Omit --after, or name a"
                        + " new file.");
            }
            return ExitCode.OK;
        }
    }

    private void print(BlockInfo block) {
        lastWarning = "";
        PrintWriter out = spec.commandLine().getOut();
        out.println("block " + block.number() + " " + block.hash());
        out.flush();
    }

    /** Reports at once why no blocks arrive, because the execution client soon cannot trace the missed ones. */
    private void warn(MorphogenException failure) {
        String warning = "warning: " + failure.getMessage() + " Trying again.";
        if (!warning.equals(lastWarning)) {
            lastWarning = warning;
            PrintWriter err = spec.commandLine().getErr();
            err.println(warning);
            err.flush();
        }
    }

    private BlockInfo base(JsonRpcFeed feed) throws InterruptedException {
        OptionalLong number = after == null ? feed.newestBlock() : OptionalLong.of(after);
        if (number.isPresent()) {
            return feed.block(number.getAsLong(), START_TIMEOUT)
                    .orElseThrow(() -> FailureReason.SETTINGS_INVALID.because(
                            "--after: the execution client does not have block " + number.getAsLong() + "."));
        }
        throw FailureReason.UNAVAILABLE.because("The execution client has no block yet.");
    }
}
