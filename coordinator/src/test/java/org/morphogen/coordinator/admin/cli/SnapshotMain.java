package org.morphogen.coordinator.admin.cli;

/** Runs {@code morphogen snapshot} as a process of its own, or within this process with captured output. */
final class SnapshotMain {
    private SnapshotMain() {}

    public static void main(String[] args) {
        System.exit(Outcome.commandLine(new SnapshotCommand()).execute(args));
    }

    static Outcome run(Object... args) {
        return Outcome.of(new SnapshotCommand(), args);
    }
}
