package org.morphogen.runtime.cli;

/** The exit codes of all {@code morphogen} commands. */
public final class ExitCode {
    /** The command succeeded. */
    public static final int OK = 0;
    /** The command line was valid, but the command failed. */
    public static final int FAILED = 1;
    /** The command line or the settings are invalid. picocli uses the same code for invalid command lines. */
    public static final int USAGE = 2;

    /** The command succeeded and found a problem: the party is degraded, its replicas differ, or a snapshot is wrong. */
    public static final int DEGRADED = 3;
    /** The command succeeded and found that lookups fail: the party is down, or has published nothing. */
    public static final int DOWN = 4;
    /** No coordinator answered, so the party's state is unknown. */
    public static final int UNKNOWN = 5;

    /**
     * The lookup succeeded, but a party corrupted the answer for some key. Do not repeat the lookup because of this
     * code: that would reveal to the party what was looked up.
     */
    public static final int UNREADABLE = 6;

    private ExitCode() {}
}
