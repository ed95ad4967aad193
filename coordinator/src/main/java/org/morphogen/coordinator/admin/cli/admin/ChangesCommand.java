package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.AdminChange;
import org.morphogen.protocol.v1.ChangeList;
import org.morphogen.protocol.v1.ChangesRequest;
import org.morphogen.runtime.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code morphogen admin changes}: tells who has changed what. picocli sets the fields. */
@Command(
        name = "changes",
        mixinStandardHelpOptions = true,
        description = {
            "List what administrators have changed, or tried to change, newest first: up to 500" + " calls.",
            "A call without an outcome is still running, or its coordinator stopped during it. CALL marks its lines in"
                    + " that coordinator's log."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed",
            "2:usage",
            "3:done, but ZooKeeper is down or has lost its data: standard error says what to do"
        },
        footer = "JSON: a list of time, call, coordinator, method, request, caller, address, outcome.")
final class ChangesCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    /** One call in the JSON document. */
    record Change(
            String time,
            String call,
            String coordinator,
            String method,
            String request,
            String caller,
            String address,
            String outcome) {
        static Change of(AdminChange change) {
            return new Change(
                    change.getTime(),
                    change.getId(),
                    change.getCoordinatorId(),
                    change.getMethod(),
                    change.getRequest(),
                    change.getCaller(),
                    change.getAddress(),
                    change.getOutcome());
        }
    }

    @Override
    public Integer call() {
        ChangeList list = admin.client(TIMEOUT).ask(stub -> stub.changes(ChangesRequest.getDefaultInstance()));
        admin.output().print(list.getChangesList().stream().map(Change::of).toList(), ChangesCommand::text);
        return AdminOptions.reportDoubts(admin.spec(), list.getDoubtsList());
    }

    private static String text(List<Change> changes) {
        if (changes.isEmpty()) {
            return "Nobody has changed anything.";
        }
        TextTable table = new TextTable("TIME", "CALL", "COORDINATOR", "BY", "FROM", "WHAT", "OUTCOME");
        changes.forEach(change -> table.row(
                change.time(),
                change.call(),
                change.coordinator(),
                change.caller(),
                change.address(),
                change.method() + " (" + change.request() + ")",
                change.outcome().isEmpty() ? "-" : change.outcome()));
        return table.toString();
    }
}
