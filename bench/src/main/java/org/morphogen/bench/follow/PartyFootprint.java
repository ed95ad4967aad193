package org.morphogen.bench.follow;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.morphogen.bench.measure.LoggedDeltas;
import org.morphogen.bench.measure.ProcessMemory;
import org.morphogen.bench.measure.Spread;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.party.process.ChildProcess;

/** What a party that follows blocks takes: memory for its processes, and bytes for each block. Not thread-safe. */
final class PartyFootprint {
    private final LocalParty party;
    private final int nodes;
    private final List<Double> deltaBytes = new ArrayList<>();
    private final LoggedDeltas logged = new LoggedDeltas();

    /** Watches a party that has each chunk on one node, and has not followed any block yet. */
    PartyFootprint(LocalParty party, int nodes) {
        this.party = party;
        this.nodes = nodes;
    }

    /** Notes and returns by how many bytes the nodes' logs of deltas have grown, after a block has become the head. */
    long blockTaken() {
        long before = logged.bytes();
        for (int node = 0; node < nodes; node++) {
            logged.watch(party.nodeData(node));
        }
        deltaBytes.add((double) (logged.bytes() - before));
        return logged.bytes() - before;
    }

    /** Returns both as text. */
    String text() throws IOException {
        StringJoiner memory = new StringJoiner(", ");
        for (ChildProcess process : party.processes()) {
            memory.add(process.name() + " " + (ProcessMemory.peak(process.pid()) >> 20) + " MiB");
        }
        return String.format(
                Locale.ROOT,
                "a block's delta: %.2f MB; peak memory: %s",
                Spread.of(deltaBytes).median() / 1e6,
                memory);
    }
}
