package org.morphogen.coordinator.admin.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.morphogen.protocol.v1.PublishProgress.Phase;
import org.morphogen.protocol.v1.RenewalStatus;
import org.morphogen.runtime.cli.TextTable;
import org.morphogen.settings.ByteSize;

/** Writes {@code admin status} for people: what they need to act on, and with {@code verbose} all that there is. */
final class StatusText {
    private final AdminReports.Status status;
    private final boolean verbose;
    private final List<String> lines = new ArrayList<>();

    private StatusText(AdminReports.Status status, boolean verbose) {
        this.status = status;
        this.verbose = verbose;
    }

    static String of(AdminReports.Status status, boolean verbose) {
        return new StatusText(status, verbose).text();
    }

    private String text() {
        line("lookups", status.lookups());
        line("party", Integer.toString(status.party()));
        line("state", status.state().name());
        status.problems().stream()
                .filter(problem -> verbose || problem.causedBy().isEmpty())
                .forEach(problem -> lines.add(problem.text()));
        status.warnings().forEach(warning -> lines.add(warning.text()));
        String leader = status.leader().isEmpty() ? "none known" : status.leader() + " at " + status.leaderEndpoint();
        line("leader", verbose ? leader + " (term " + status.term() + ")" : leader);
        list("name", String.join(",", status.names()));
        list("web name", String.join(",", status.webNames()));
        if (verbose) {
            details();
        } else if (status.generation() != 0) {
            line("block", Long.toString(status.blockNumber()));
        }
        list("engine", String.join(", ", status.engines()));
        status.damagedChunks()
                .forEach((node, chunks) -> line(
                        "damage",
                        "%s since its start: damaged chunks %d, rebuilt from parity %d"
                                .formatted(node, chunks, status.parityRepairs().getOrDefault(node, 0L))));
        status.staged().forEach(this::staged);
        status.catchingUp().forEach(progress -> line("catching up", progress.description()));
        if (!status.recovering().isEmpty()) {
            line("recovering", status.recovering());
        }
        status.renewal().forEach(this::renewal);
        if (status.bytesComing() != 0) {
            line(
                    "loading",
                    new ByteSize(status.bytesComing()) + " left for nodes to load"
                            + PublishProgressDisplay.timeLeft(status.minutesLeft()));
        }
        if (status.shards().stream()
                .anyMatch(shard -> verbose || shard.ready() < shard.replicas().size())) {
            lines.add("\n" + shards());
        }
        return String.join("\n", lines);
    }

    private void details() {
        line("view", "version " + status.viewVersion());
        if (status.generation() == 0) {
            line("generation", "none");
            return;
        }
        line("generation", status.generation() + ", snapshot " + status.snapshotDigest());
        line("block", status.blockNumber() + " " + status.blockHash());
        line("state root", status.stateRoot());
        line("epochs", status.oldestEpoch() + " to " + status.epoch());
        status.earlier().forEach(old -> {
            line(
                    "earlier",
                    "generation %d, block %d, answered until it is retired%s"
                            .formatted(
                                    old.generation(),
                                    old.blockNumber(),
                                    old.stalled().isEmpty() ? "" : "; stalled: " + old.stalled()));
            if (!old.needed().isEmpty()) {
                line("", old.needed());
            }
        });
    }

    private void staged(AdminReports.StagedLine next) {
        String progress = next.phase().equals(Phase.CATCHING_UP.name())
                ? "at block %d of %d (epoch %d)"
                        .formatted(next.blockNumber(), Math.max(next.blockNumber(), status.blockNumber()), next.epoch())
                : next.chunksReady() + " of " + next.chunksWanted() + " chunks";
        line(
                "staged",
                "generation %d, snapshot %s, %s %s"
                        .formatted(next.generation(), next.snapshot(), next.phase(), progress));
        if (!next.stalled().isEmpty()) {
            line("", "stalled: " + next.stalled());
            line(
                    "",
                    "serve it as it is: morphogen admin serve %1$d; cancel it: morphogen admin abandon %1$d"
                            .formatted(next.generation()));
        }
    }

    private void renewal(AdminReports.RenewalLine next) {
        if (!next.phase().equals(RenewalStatus.Phase.WAITING.name())) {
            String step = next.step().isEmpty() ? "" : ": " + next.step() + ", " + next.percent() + "%";
            line(
                    "renewal",
                    "from block " + next.blockNumber() + ", " + next.phase().toLowerCase(Locale.ROOT) + step);
        } else if (next.expectedBlockNumber() > 0) {
            line("renewal", "expected around block " + next.expectedBlockNumber() + ", at the measured growth");
        } else if (verbose) {
            line("renewal", "planned for block " + next.blockNumber());
        }
    }

    private TextTable shards() {
        TextTable table = new TextTable("SHARD", "CHUNKS", "READY", "REPLICAS");
        for (AdminReports.ShardLine shard : status.shards()) {
            List<String> replicas = shard.replicas().stream()
                    .map(replica -> replica.node() + (replica.ready() ? "" : " (" + replica.problem() + ")"))
                    .toList();
            table.row(shard.id(), shard.chunks(), shard.ready() + "/" + replicas.size(), String.join(", ", replicas));
        }
        return table;
    }

    private void list(String name, String values) {
        if (!values.isEmpty()) {
            line(name, values);
        }
    }

    private void line(String name, String value) {
        lines.add("%-13s%s".formatted(name, value));
    }
}
