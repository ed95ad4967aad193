package org.morphogen.bench.sizing;

import java.util.List;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.node.carousel.ScanRequest;

/** The five tables that wallets read, and the queries of their waves. */
public final class SimulatedState {
    private static final int BRANCH_BYTES = 560;
    private static final int GROUP_BYTES = 4096;
    private static final int PAGE_BYTES = 2048;
    private static final int LEVELS = 8;
    private static final int CODE_PAGES = 13;

    private final SimulatedTable accountBranches;
    private final SimulatedTable accountGroups;
    private final SimulatedTable slotBranches;
    private final SimulatedTable slotGroups;
    private final SimulatedTable code;
    private final long bytes;
    private final boolean withFolds;

    /** Takes the sizes of account branches, account groups, slot branches, slot groups and code. */
    public SimulatedState(List<Double> gigabytes, SimulatedServer server, boolean withFolds) {
        this.accountBranches = new SimulatedTable(gigabytes.get(0), BRANCH_BYTES, server);
        this.accountGroups = new SimulatedTable(gigabytes.get(1), GROUP_BYTES, server);
        this.slotBranches = new SimulatedTable(gigabytes.get(2), BRANCH_BYTES, server);
        this.slotGroups = new SimulatedTable(gigabytes.get(3), GROUP_BYTES, server);
        this.code = new SimulatedTable(gigabytes.get(4), PAGE_BYTES, server);
        this.bytes = (long)
                (1e9 * gigabytes.stream().mapToDouble(Double::doubleValue).sum());
        this.withFolds = withFolds;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the queries of each of a wave's round trips. */
    List<List<ScanRequest>> roundTrips(WaveShape shape) {
        List<ScanRequest> branches =
                List.of(query(accountBranches, LEVELS * shape.accounts()), query(slotBranches, LEVELS * shape.slots()));
        List<ScanRequest> groups = List.of(query(accountGroups, shape.accounts()), query(slotGroups, shape.slots()));
        return shape.codes() == 0
                ? List.of(branches, groups)
                : List.of(branches, groups, List.of(query(code, CODE_PAGES * shape.codes())));
    }

    /** Returns a query with plain keys for each table of accounts and slots. */
    List<ScanRequest> plainQueries(int keys) {
        return List.of(
                accountBranches.query(keys),
                accountGroups.query(keys),
                slotBranches.query(keys),
                slotGroups.query(keys));
    }

    private ScanRequest query(SimulatedTable table, int lookups) {
        return table.query(table.keysPerRow(lookups, withFolds));
    }
}
