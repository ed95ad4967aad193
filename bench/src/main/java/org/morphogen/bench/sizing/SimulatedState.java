package org.morphogen.bench.sizing;

import java.util.List;
import java.util.stream.Stream;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.transport.Limits;

/** The five tables that wallets read, and the queries of their waves. */
public final class SimulatedState {
    private static final int BRANCH_BYTES = 560;
    private static final int GROUP_BYTES = 4096;
    private static final int PAGE_BYTES = 2048;
    private static final int CODE_PAGES = 13;

    private final SimulatedTable accountBranches;
    private final SimulatedTable accountGroups;
    private final SimulatedTable slotBranches;
    private final SimulatedTable slotGroups;
    private final SimulatedTable code;
    private final long bytes;
    private final boolean withFolds;
    private final Levels levels;

    /** How many branches a client looks up for an account, and for a slot. */
    public record Levels(int accounts, int slots) {
        public static final Levels USUAL = new Levels(8, 8);
    }

    private record Lookups(SimulatedTable table, int count) {}

    /** Takes the sizes of account branches, account groups, slot branches, slot groups and code. */
    public SimulatedState(List<Double> gigabytes, SimulatedServer server, boolean withFolds, Levels levels) {
        this.accountBranches = new SimulatedTable(gigabytes.get(0), BRANCH_BYTES, server);
        this.accountGroups = new SimulatedTable(gigabytes.get(1), GROUP_BYTES, server);
        this.slotBranches = new SimulatedTable(gigabytes.get(2), BRANCH_BYTES, server);
        this.slotGroups = new SimulatedTable(gigabytes.get(3), GROUP_BYTES, server);
        this.code = new SimulatedTable(gigabytes.get(4), PAGE_BYTES, server);
        this.bytes = (long)
                (1e9 * gigabytes.stream().mapToDouble(Double::doubleValue).sum());
        this.withFolds = withFolds;
        this.levels = levels;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the queries of each of a wave's round trips. */
    List<List<ScanRequest>> roundTrips(WaveShape shape) {
        return lookups(shape)
                .map(trip -> trip.stream()
                        .map(one -> one.table().query(keysPerRow(one)))
                        .toList())
                .toList();
    }

    /** Returns the arithmetic of these waves: the bytes that they scan, times the keys of each row. */
    public double keyBytes(List<WaveShape> waves) {
        return waves.stream()
                .flatMap(this::lookups)
                .flatMap(List::stream)
                .mapToDouble(one -> (double) one.table().bytes() * keysPerRow(one))
                .sum();
    }

    /** A wave sends nothing to a table for which it has no places. */
    private Stream<List<Lookups>> lookups(WaveShape shape) {
        List<Lookups> branches = List.of(
                new Lookups(accountBranches, levels.accounts() * shape.accounts()),
                new Lookups(slotBranches, levels.slots() * shape.slots()));
        List<Lookups> groups =
                List.of(new Lookups(accountGroups, shape.accounts()), new Lookups(slotGroups, shape.slots()));
        return Stream.of(branches, groups, List.of(new Lookups(code, CODE_PAGES * shape.codes())))
                .map(trip -> trip.stream().flatMap(SimulatedState::messages).toList())
                .filter(trip -> !trip.isEmpty());
    }

    /** Divides lookups into messages, as a client does. */
    private static Stream<Lookups> messages(Lookups all) {
        int max = all.count() > LaneChoice.MAX_LOOKUPS ? Limits.MAX_KEYS_PER_WAY : all.count();
        return Stream.iterate(all.count(), left -> left > 0, left -> left - max)
                .map(left -> new Lookups(all.table(), Math.min(left, max)));
    }

    /** Returns a query with plain keys for each table of accounts and slots. */
    List<ScanRequest> plainQueries(int keys) {
        return List.of(
                accountBranches.query(keys),
                accountGroups.query(keys),
                slotBranches.query(keys),
                slotGroups.query(keys));
    }

    private int keysPerRow(Lookups lookups) {
        return lookups.table().keysPerRow(lookups.count(), withFolds);
    }
}
