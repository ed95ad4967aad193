package org.morphogen.deploy.launch;

import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.morphogen.runtime.cli.ExitCode;
import org.slf4j.LoggerFactory;

/** The hidden option {@code --exit-with PID}, which ends any command with the process that has started it. */
final class OwnerProcess {
    private static final String OPTION = "--exit-with";

    private OwnerProcess() {}

    /** Watches the process that the arguments name, if any, and returns the other arguments. */
    static String[] watch(String... arguments) {
        List<String> others = new ArrayList<>();
        for (Iterator<String> words = List.of(arguments).iterator(); words.hasNext(); ) {
            String word = words.next();
            if (word.startsWith(OPTION + "=")) {
                exitWith(word.substring(OPTION.length() + 1));
            } else if (word.equals(OPTION) && words.hasNext()) {
                exitWith(words.next());
            } else {
                others.add(word);
            }
        }
        return others.toArray(String[]::new);
    }

    @SuppressWarnings("SystemOut")
    private static void exitWith(String pid) {
        Optional<ProcessHandle> owner = Optional.ofNullable(Longs.tryParse(pid)).flatMap(ProcessHandle::of);
        if (owner.isEmpty()) {
            System.err.println("error: " + OPTION + ": process " + pid + " is not running.");
            System.exit(ExitCode.USAGE);
        }
        var _ = owner.orElseThrow().onExit().thenRun(() -> {
            LoggerFactory.getLogger(OwnerProcess.class)
                    .info("The process that started this one has exited; shutting down.");
            // An interrupted verification must not pass for a finished one.
            System.exit(ExitCode.FAILED);
        });
    }
}
