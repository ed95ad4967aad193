package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.FetchBackupProgress;
import org.morphogen.protocol.v1.FetchBackupRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.server.cluster.LookupVerdict;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code morphogen admin restore}: serves a backup, after the nodes have lost their rows. picocli sets the fields. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Load a backup from the coordinators' 'backups.to', and serve it. If the party follows"
                    + " the chain, the command waits until it has caught up from the backup's block.",
            "The party then holds the same rows as the other one, whose operator need not act. Rerun the command if it"
                    + " was interrupted."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:served",
            "1:failed; what was served before still is",
            "2:usage",
            "3:served, but the party has stopped catching up, or clients cannot look up"
        },
        footer = "JSON: snapshot, generation.")
final class RestoreCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofHours(24);
    private static final int SHOWN_PERCENT = 10;

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(
            paramLabel = "BACKUP",
            arity = "0..1",
            description = "Name of the backup, such as party-0-block-23000000. Default: the party's newest.")
    private String backup = "";

    @Option(
            names = "--pause",
            description = "If the nodes lack room for two generations, drop the served one although it still answers.")
    private boolean pause;

    /** The JSON document. */
    record Restored(String snapshot, long generation) {}

    @Override
    public Integer call() {
        FetchBackupRequest wanted =
                FetchBackupRequest.newBuilder().setBackup(backup).build();
        String snapshot = admin.client(TIMEOUT)
                .askLeaderUntilTimeout(stub -> follow(
                        stub.fetchBackup(wanted), admin.spec().commandLine().getErr()))
                .getSnapshot();
        PublishProgress last = PublishCommand.publish(
                admin.spec(),
                admin.options(),
                PublishRequest.newBuilder()
                        .setSnapshot(snapshot)
                        .setAgain(true)
                        .setOlder(true)
                        .setPause(pause || isNothingAnswered())
                        .build());
        PartyStatus status = new CatchUpWait(admin.client(TIMEOUT), last.getGeneration())
                .await(admin.spec().commandLine().getErr());
        status.getCondition().getProblemsList().stream()
                .filter(problem -> problem.getKind() == Problem.Kind.HEAD_STALLED)
                .forEach(problem -> admin.spec().commandLine().getErr().println("note: " + problem.getDescription()));
        boolean isBehind = CatchUpWait.isBehind(status);
        String outcome = isBehind ? ", but the party has not caught up: 'morphogen admin status' says why." : ".";
        admin.output()
                .print(
                        new Restored(snapshot, last.getGeneration()),
                        done -> "Backup %s is served as generation %d%s%nLookups: %s"
                                .formatted(done.snapshot(), done.generation(), outcome, LookupVerdict.text(status)));
        return isBehind || !LookupVerdict.isYes(status.getCondition()) ? ExitCode.DEGRADED : ExitCode.OK;
    }

    /** Whether some shard has no node left that answers, so that there is nothing to lose by a pause. */
    private boolean isNothingAnswered() {
        return admin
                .options()
                .client(admin.spec(), TIMEOUT)
                .ask(stub -> stub.status(StatusRequest.getDefaultInstance()))
                .getView()
                .getServing()
                .getShardsList()
                .stream()
                .anyMatch(shard -> shard.getReplicasList().stream().noneMatch(Replica::getReady));
    }

    /** Reads the progress, and shows each tenth of it. */
    private static FetchBackupProgress follow(Iterator<FetchBackupProgress> stream, PrintWriter err) {
        FetchBackupProgress last = FetchBackupProgress.getDefaultInstance();
        while (stream.hasNext()) {
            FetchBackupProgress next = stream.next();
            if (next.getPercent() / SHOWN_PERCENT > last.getPercent() / SHOWN_PERCENT) {
                err.println("fetched " + next.getPercent() + "% of the backup");
                err.flush();
            }
            last = next;
        }
        return last;
    }
}
