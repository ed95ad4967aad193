package org.morphogen.coordinator.cli.admin;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.morphogen.coordinator.cli.ExitCode;
import org.morphogen.coordinator.cli.TextTable;
import org.morphogen.protocol.v1.PublishProgress.Phase;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code morphogen admin status}: shows the party's state and problems. picocli sets the fields. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Shows the state of the party, its problems with advice, and what it serves. Asks all"
                + " coordinators that are named, so name all of the party's.",
        exitCodeOnExecutionException = ExitCode.UNKNOWN,
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:SERVING: lookups succeed and nothing is missing",
            "2:usage",
            "3:DEGRADED: lookups succeed, and some problem needs you",
            "4:DOWN or NOTHING_PUBLISHED: lookups fail",
            "5:not known: no coordinator that was named could tell"
        },
        footer = "JSON: party, state, problems[kind, subject, since, description, advice], coordinator, leader,"
                + " leaderEndpoint, term, viewVersion, generation, snapshotDigest, blockNumber, blockHash, stateRoot,"
                + " epoch, oldestEpoch,"
                + " shards[id, chunks, replicas[node, endpoint, ready, problem]], staged[generation, snapshot, phase"
                + " (VERIFYING, LOADING, CATCHING_UP), chunksReady, chunksWanted, blockNumber, epoch, stalled],"
                + " earlier[generation, blockNumber, epoch, stalled, needed],"
                + " renewal[blockNumber, phase (WAITING, SAVING, BUILDING, PUBLISHING), step, percent, problem],"
                + " bytesComing (what nodes still load or copy), minutesLeft (0: not known).")
final class StatusCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Override
    public Integer call() {
        AdminReports.Status status = AdminReports.Status.of(PartyStatusMerger.of(
                admin.client(TIMEOUT).askAll(stub -> stub.status(StatusRequest.getDefaultInstance()))));
        admin.output().print(status, StatusCommand::text);
        return switch (status.state()) {
            case SERVING -> ExitCode.OK;
            case DEGRADED -> ExitCode.DEGRADED;
            case DOWN, NOTHING_PUBLISHED -> ExitCode.DOWN;
            case UNKNOWN, UNRECOGNIZED -> ExitCode.UNKNOWN;
        };
    }

    private static String text(AdminReports.Status status) {
        String leader = status.leader().isEmpty() ? "none known" : status.leader() + " at " + status.leaderEndpoint();
        String head = "party        %d\nstate        %s%s\nleader       %s (term %d)\nview         version %d"
                .formatted(
                        status.party(), status.state(), problems(status), leader, status.term(), status.viewVersion());
        if (status.generation() == 0) {
            return head + "\ngeneration   none" + staged(status) + coming(status);
        }
        TextTable shards = new TextTable("SHARD", "CHUNKS", "READY", "REPLICAS");
        status.shards()
                .forEach(shard -> shards.row(
                        Integer.toString(shard.id()),
                        Integer.toString(shard.chunks()),
                        shard.ready() + "/" + shard.replicas().size(),
                        replicas(shard)));
        return head
                + "\ngeneration   %d, snapshot %s\nblock        %d %s\nstate root   %s\nepochs       %d to %d%s\n\n%s"
                        .formatted(
                                status.generation(),
                                status.snapshotDigest(),
                                status.blockNumber(),
                                status.blockHash(),
                                status.stateRoot(),
                                status.oldestEpoch(),
                                status.epoch(),
                                earlier(status) + staged(status) + renewal(status) + coming(status),
                                shards);
    }

    private static String problems(AdminReports.Status status) {
        return status.problems().stream().map(problem -> "\n" + problem.text()).collect(Collectors.joining());
    }

    private static String earlier(AdminReports.Status status) {
        StringBuilder lines = new StringBuilder();
        status.earlier()
                .forEach(old -> lines.append("\nearlier      generation %d, block %d, answered until it is retired%s%s"
                        .formatted(
                                old.generation(),
                                old.blockNumber(),
                                old.stalled().isEmpty() ? "" : "; stalled: " + old.stalled(),
                                old.needed().isEmpty() ? "" : "\n             " + old.needed())));
        return lines.toString();
    }

    private static String staged(AdminReports.Status status) {
        StringBuilder lines = new StringBuilder();
        status.staged().forEach(next -> {
            lines.append("\nstaged       generation %d, snapshot %s, %s"
                    .formatted(next.generation(), next.snapshot(), next.phase()));
            if (next.phase().equals(Phase.CATCHING_UP.name())) {
                lines.append(" at block %d of %d (epoch %d)"
                        .formatted(next.blockNumber(), status.blockNumber(), next.epoch()));
            } else {
                lines.append(" %d of %d chunks".formatted(next.chunksReady(), next.chunksWanted()));
            }
            if (!next.stalled().isEmpty()) {
                lines.append("\n             stalled: ").append(next.stalled());
                lines.append(
                        "\n             serve it as it is: morphogen admin serve %1$d; give it up: morphogen admin abandon %1$d"
                                .formatted(next.generation()));
            }
        });
        return lines.toString();
    }

    private static String renewal(AdminReports.Status status) {
        return status.renewal().stream()
                .map(next -> "\nnext         from block %d, %s%s"
                        .formatted(
                                next.blockNumber(),
                                next.phase(),
                                next.step().isEmpty() ? "" : ": " + next.step() + ", " + next.percent() + "%"))
                .collect(Collectors.joining());
    }

    private static String coming(AdminReports.Status status) {
        return status.bytesComing() == 0
                ? ""
                : "\nloading      %s still come to nodes%s"
                        .formatted(
                                new ByteSize(status.bytesComing()),
                                PublishProgressDisplay.timeLeft(status.minutesLeft()));
    }

    private static String replicas(AdminReports.ShardLine shard) {
        return String.join(
                ", ",
                shard.replicas().stream()
                        .map(replica -> replica.node() + (replica.ready() ? "" : " (" + replica.problem() + ")"))
                        .toList());
    }
}
