package org.morphogen.coordinator.admin.cli.admin;

import java.io.Console;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code morphogen admin publish}: publishes a snapshot and waits until it is served. picocli sets the
 * fields.
 */
@Command(
        name = "publish",
        mixinStandardHelpOptions = true,
        description = "Publish a snapshot as a new generation and wait until it is served. If the party follows the"
                + " chain, the new generation first catches up with the block of the served one. Interrupting the"
                + " command does not stop the publication: rerun the command to follow it, or 'admin abandon' to"
                + " cancel it.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:served",
            "1:failed; the previous generation is still served, unless the party has paused for this one",
            "2:usage",
            "3:with --wait: served, but the party has stopped catching up"
        },
        footer = "JSON: snapshot, generation, changed (false: it was already served), note.")
final class PublishCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofHours(24);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "SNAPSHOT", description = "Folder name under the coordinators' snapshot directory.")
    private String snapshot = "";

    @Option(
            names = "--again",
            description = "Publish the snapshot even if it is already served. Its chunks are placed on the nodes that"
                    + " are running now, e.g. after a node was lost for good.")
    private boolean again;

    @Option(
            names = "--older",
            description =
                    "Publish the snapshot even if its block is older than the served one and the party does not follow"
                            + " the chain, or, with --pause, cannot catch up. Clients then go back to that block.")
    private boolean older;

    @Option(
            names = "--rolling",
            description =
                    "If nodes have no room for two generations, replace the served one replica by replica. Until the"
                            + " old one is retired, each chunk has fewer replicas, so make a backup first.")
    private boolean rolling;

    @Option(
            names = "--pause",
            description =
                    "If nodes have no room for two generations, drop the served one first. The party answers nothing until"
                            + " the new one is loaded, and clients are told why.")
    private boolean pause;

    @Option(
            names = "--wait",
            description = "Also wait until the party has caught up with the chain, and show the time left. A party's"
                    + " first generation is served before that.")
    private boolean awaitsChain;

    @Override
    public Integer call() {
        PublishProgress last = publish(admin.spec(), admin.options(), request());
        AdminReports.Published published = new AdminReports.Published(
                snapshot, last.getGeneration(), last.getNote().isEmpty(), last.getNote());
        admin.output().print(published, PublishCommand::text);
        boolean stopped = awaitsChain
                && CatchUpWait.hasStopped(new CatchUpWait(admin.client(TIMEOUT), last.getGeneration())
                        .await(admin.spec().commandLine().getErr()));
        noteObstacle(last.getGeneration());
        return stopped ? ExitCode.DEGRADED : ExitCode.OK;
    }

    /** That a generation is served does not mean that clients can use it. */
    private void noteObstacle(long generation) {
        PrintWriter err = admin.spec().commandLine().getErr();
        try {
            CatchUpWait catchUp = new CatchUpWait(admin.client(STATUS_TIMEOUT), generation);
            PartyStatus now = catchUp.status();
            catchUp.progress(now)
                    .filter(_ -> !awaitsChain)
                    .ifPresent(progress -> err.println("catching up: " + progress + ". To follow it, add --wait."));
            Optional.of(now)
                    .filter(status -> status.getView().getServing().getGeneration() == generation)
                    .flatMap(CatchUpWait::obstacle)
                    .ifPresent(problem -> err.println("note: " + problem.getDescription() + " " + problem.getAdvice()));
        } catch (MorphogenException e) {
            err.println("note: whether clients can look up is not known. " + e.getMessage());
        }
        err.flush();
    }

    private static String text(AdminReports.Published published) {
        String suffix = published.changed() ? "." : " (" + published.note() + ").";
        return "Snapshot %s is served as generation %d%s"
                .formatted(published.snapshot(), published.generation(), suffix);
    }

    private PublishRequest request() {
        return PublishRequest.newBuilder()
                .setSnapshot(snapshot)
                .setAgain(again)
                .setOlder(older)
                .setRolling(rolling)
                .setPause(pause)
                .build();
    }

    /** Publishes a snapshot, shows the progress on standard error, and returns once the snapshot is served. */
    static PublishProgress publish(CommandSpec spec, AdminOptions options, PublishRequest request) {
        AdminClient client = options.client(spec, TIMEOUT);
        boolean terminal = !options.json()
                && Optional.ofNullable(System.console())
                        .filter(Console::isTerminal)
                        .isPresent();
        try (PublishProgressDisplay display =
                        new PublishProgressDisplay(spec.commandLine().getErr(), terminal);
                InterruptNotice notice = new InterruptNotice(spec.commandLine().getErr())) {
            return client.publish(request, progress -> {
                notice.publishing(progress.getGeneration());
                display.show(progress);
            });
        }
    }
}
