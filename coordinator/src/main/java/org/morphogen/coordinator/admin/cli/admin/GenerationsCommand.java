package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.GenerationList;
import org.morphogen.protocol.v1.GenerationsRequest;
import org.morphogen.runtime.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code morphogen admin generations}: lists the party's generations. picocli sets the fields. */
@Command(
        name = "generations",
        mixinStandardHelpOptions = true,
        description = "List the party's generations, oldest first.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed",
            "2:usage",
            "3:done, but ZooKeeper is down or has lost its data: standard error says what to do"
        },
        footer =
                "JSON: a list of generation, state (STAGING, SERVING, RETIRED, FAILED, UNRECORDED), snapshot, snapshotDigest,"
                        + " blockNumber, blockHash, stateRoot, problem.")
final class GenerationsCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int DIGEST_DIGITS_SHOWN = 12;

    @Mixin
    private AdminCall admin = new AdminCall();

    @Override
    public Integer call() {
        GenerationList list =
                admin.client(TIMEOUT).ask(stub -> stub.generations(GenerationsRequest.getDefaultInstance()));
        List<AdminReports.Generation> generations = list.getGenerationsList().stream()
                .map(AdminReports.Generation::of)
                .toList();
        admin.output().print(generations, GenerationsCommand::text);
        return AdminOptions.reportDoubts(admin.spec(), list.getDoubtsList());
    }

    private static String text(List<AdminReports.Generation> generations) {
        if (generations.isEmpty()) {
            return "Nothing has been published.";
        }
        long served = generations.stream()
                .filter(generation -> generation.state().equals("SERVING"))
                .mapToLong(AdminReports.Generation::generation)
                .max()
                .orElse(0);
        TextTable table = new TextTable("GENERATION", "STATE", "SNAPSHOT", "DIGEST", "BLOCK", "PROBLEM");
        for (AdminReports.Generation generation : generations) {
            table.row(
                    Long.toString(generation.generation()),
                    generation.state().equals("SERVING") && generation.generation() < served
                            ? "EARLIER"
                            : generation.state(),
                    generation.snapshot().isEmpty() ? "-" : generation.snapshot(),
                    generation.snapshotDigest().substring(0, DIGEST_DIGITS_SHOWN),
                    generation.blockHash().isEmpty() ? "-" : Long.toString(generation.blockNumber()),
                    generation.problem().isEmpty() ? "-" : generation.problem());
        }
        return table.toString();
    }
}
