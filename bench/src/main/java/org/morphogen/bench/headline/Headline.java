package org.morphogen.bench.headline;

import java.util.List;
import java.util.Locale;

/** A benchmark of {@code bench headline}, with its arguments at full size and for a trial run. */
public enum Headline {
    SCAN("scan --row-bytes 256", "--iterations 31", "--memory 8MiB --iterations 1"),
    BATCH("batch --row-bytes 256 --keys 8,64 --threads 1", "--iterations 15", "--memory 8MiB --iterations 1"),
    LOOKUP("endtoend --row-bytes 32", "--iterations 3", "--memory 8MiB --seconds 1 --iterations 1"),
    PROOF("endtoend --proofs", "--iterations 3", "--accounts 100000 --seconds 1 --iterations 1"),
    /** Its deltas are a little larger than those of {@link #FOLLOW}'s blocks. */
    EPOCHS("epochs --row-bytes 512", "--rows 4400", "--memory 8MiB --rows 10"),
    FOLLOW(
            "follow",
            "--accounts 1000000 --slots 4000000 --iterations 40",
            "--accounts 5000 --slots 20000 --changed 30 --iterations 1"),
    BUILD("build --iterations 1", "--leaves 7760000", "--leaves 50000"),
    SHARDS("shards", "--parts computed,counted --nodes 3,6", "--parts computed");

    private final String command;
    private final String full;
    private final String trial;

    Headline(String command, String full, String trial) {
        this.command = command;
        this.full = full;
        this.trial = trial;
    }

    /** Returns what follows {@code morphogen bench}. */
    public List<String> arguments(String engine, boolean isTrial) {
        String line = command + (takesEngine() ? " --engine " + engine : "") + " " + (isTrial ? trial : full);
        return List.of(line.split(" "));
    }

    private boolean takesEngine() {
        return switch (this) {
            case SCAN, BATCH, LOOKUP, PROOF, EPOCHS -> true;
            case FOLLOW, BUILD, SHARDS -> false;
        };
    }

    /** Returns the name of its files, without an extension. */
    public String fileName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
