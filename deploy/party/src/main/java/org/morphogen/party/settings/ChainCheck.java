package org.morphogen.party.settings;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.live.StateLookup;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.coordinator.feed.probe.ExecutionClientReport;
import org.morphogen.coordinator.upkeep.recovery.RejoinRules;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.SnapshotDirectory;

/** Tries the execution clients before a party relies on them. */
public record ChainCheck(PartyOptions options, Consumer<String> out) {
    /** Even the state that geth has just exported is over 128 blocks old. */
    private static final long MIN_FED_BLOCKS = 256;

    /**
     * Returns the chain as {@link PartyRecord} has it. Fails with SETTINGS_INVALID for another chain than the known one,
     * and, at a new party, if the first client cannot feed it. Later, a client that is away must not keep the party down.
     */
    public String chain(boolean isNew, String known) throws InterruptedException {
        String chain = isNew ? "" : known;
        for (URI url : options.executionClients()) {
            ExecutionClientReport report;
            try (ExecutionClientProbe probe = new ExecutionClientProbe(url, true)) {
                report = probe.report(isNew && options.state().isPresent());
            }
            if (isNew && url.equals(options.executionClients().getFirst())) {
                requireFeeds(report);
            }
            String stated = report.facts().getOrDefault("chain", chain);
            if (!chain.isEmpty() && !id(stated).equals(id(chain))) {
                throw FailureReason.SETTINGS_INVALID
                        .because(report.client() + " is on chain " + stated + ", but this party is on chain " + chain
                                + ".")
                        .advising("Correct --ethereum-node, or use another --folder for the other chain.");
            }
            chain = stated;
            if (report.lacks().isEmpty()) {
                out.accept("The execution client " + report.client() + " is on chain " + chain + ".");
            }
            Stream.concat(report.lacks().stream(), report.warnings().stream())
                    .forEach(warning -> out.accept("warning: " + report.client() + ": " + warning));
        }
        return chain;
    }

    private void requireFeeds(ExecutionClientReport report) {
        if (!report.lacks().isEmpty()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--ethereum-node cannot feed a party: " + String.join(" ", report.lacks()))
                    .advising("Then rerun the command.");
        }
        // A joining party catches up from the other's block archive.
        if (options.state().isPresent() && report.fedBlocks() < MIN_FED_BLOCKS) {
            throw FailureReason.SETTINGS_INVALID
                    .because(report.client() + " can supply only its last " + report.fedBlocks()
                            + " blocks, so the party could not catch up after its build.")
                    .advising("Start geth with --gcmode archive, and wait until it has indexed its state history.");
        }
    }

    /** Fails with SETTINGS_INVALID if nothing can feed the blocks after a snapshot, so that the party would stall there. */
    public void requireRecent(Path snapshot, boolean joined) throws InterruptedException {
        if (options.executionClients().isEmpty()) {
            return;
        }
        URI url = options.executionClients().getFirst();
        long block = SnapshotDirectory.open(snapshot).manifest().block().number();
        try (ExecutionClientProbe probe = new ExecutionClientProbe(url, true);
                StateLookup chain = new StateLookup(url)) {
            long fed = Math.max(probe.report().fedBlocks(), joined ? RejoinRules.MAX_ARCHIVED_BLOCKS : 0);
            if (fed < Long.MAX_VALUE && chain.block(block + fed + 1).isPresent()) {
                throw FailureReason.SETTINGS_INVALID
                        .because("The snapshot is at block " + block + ", but only the last " + fed
                                + " blocks are available for catching up.")
                        .advising("Use an execution client with more history. Or delete " + snapshot + ", and "
                                + (joined
                                        ? "join again."
                                        : "export the state again. If the other party is serving, use"
                                                + " --join instead of --state."));
            }
        }
    }

    /** Whether some client answers, and is on this chain. */
    public boolean reaches(String chain) throws InterruptedException {
        for (URI url : options.executionClients()) {
            try (ExecutionClientProbe probe = new ExecutionClientProbe(url, true)) {
                if (probe.chainId().map(String::valueOf).equals(Optional.of(id(chain)))) {
                    return true;
                }
            } catch (MorphogenException _) {
                // A spare may do.
            }
        }
        return false;
    }

    private static String id(String chain) {
        return chain.replaceFirst(" .*", "");
    }
}
