package org.morphogen.coordinator.building.sizing;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.state.BuildFiles;
import org.morphogen.coordinator.building.state.StateSummary;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.coordinator.building.table.RowContent;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.Branch;
import org.morphogen.trie.Leaves;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieId;

/**
 * Finds the room of each table of a state from the records of a build.
 *
 * @param limit maximum weight of a group
 */
public record StateForecast(BuildFiles files, int limit, BuildWorkers workers) {
    /** About this many groups of a table are grown. The others count with their length, and are not read. */
    private static final int SAMPLED_GROUPS = 1 << 18;

    /** Hashes of keys choose the sample, because the order of records depends on the input's form. */
    private static final TableAddressing SAMPLING =
            new TableAddressing(TableSeeds.derive(new byte[Bytes32.LENGTH], "forecast", 3, 0), 128);

    /** The room of each table, by name, as a build's journal keeps it. */
    public record Rooms(Map<String, TableRoom> tables) {
        /** Returns the room of a table; empty if it has a fixed load factor. */
        public Optional<TableRoom> of(String table) {
            return Optional.ofNullable(tables.get(table));
        }
    }

    /**
     * Returns the rooms. No table may be sorted yet, since that removes its records.
     *
     * @param withAccounts whether the table of accounts without proofs is built
     */
    public Rooms rooms(StateSummary state, boolean withAccounts) throws IOException {
        int percent = TrieForecast.growthPercent(state.accounts().leaves());
        Map<String, TableRoom> rooms = new TreeMap<>();
        rooms.putAll(ofTries(StateTables.ACCOUNT_BRANCHES, StateTables.ACCOUNT_GROUPS, percent));
        rooms.putAll(ofTries(
                StateTables.SLOT_BRANCHES,
                StateTables.SLOT_GROUPS,
                TrieForecast.growthPercent(state.slots().leaves())));
        try (RecordFile pages = new RecordFile(files.records(StateTables.CODE))) {
            rooms.put(StateTables.CODE, TableRoom.ofKeys(pages.records(), percent));
        }
        if (withAccounts) {
            rooms.put(StateTables.ACCOUNTS, TableRoom.ofKeys(state.accounts().leaves(), percent));
        }
        return new Rooms(rooms);
    }

    private Map<String, TableRoom> ofTries(String branchTable, String groupTable, int percent) throws IOException {
        TrieForecast all = new TrieForecast(limit, percent);
        try (RecordFile branches = new RecordFile(files.records(branchTable));
                RecordFile groups = new RecordFile(files.records(groupTable))) {
            all.addBranches(branches.records());
            Map<TrieId, Long> weights = trieWeights(branches);
            workers.forEach(groups.blocks(), block -> {
                TrieForecast part = ofBlock(groups, block, weights, percent);
                synchronized (all) {
                    all.add(part);
                }
            });
        }
        return Map.of(branchTable, all.branches(), groupTable, all.groups());
    }

    /** Returns the weight of each trie that is more than one group. */
    private static Map<TrieId, Long> trieWeights(RecordFile branches) {
        Map<TrieId, Long> weights = new HashMap<>();
        Records records = new Records();
        for (int block = 0; block < branches.blocks(); block++) {
            branches.read(block, records);
            for (int i = 0; i < records.count(); i++) {
                PieceKey key = PieceKey.read(PieceKey.Shape.BRANCH, records.key(i));
                if (key.prefix().length() == 0) {
                    byte[] piece = RowContent.value(StateTables.BRANCHES, records.content(i));
                    weights.put(key.trie(), Branch.read(piece).orElseThrow().weight());
                }
            }
        }
        return weights;
    }

    private TrieForecast ofBlock(RecordFile groups, int block, Map<TrieId, Long> weights, int percent) {
        TrieForecast forecast = new TrieForecast(limit, percent);
        long oneIn = Math.ceilDiv(groups.records(), SAMPLED_GROUPS);
        Records keys = new Records();
        groups.readKeys(block, keys);
        for (int i = 0; i < keys.count(); i++) {
            forecast.addGroups(keys.contentBytes(i), 1);
            long hash = SAMPLING.tag(keys.key(i));
            if ((hash >>> Integer.SIZE) % oneIn == 0) {
                PieceKey key = PieceKey.read(PieceKey.Shape.GROUP, keys.key(i));
                Leaves leaves = Leaves.ofGroup(key.prefix(), groups.content(groups.firstRecord(block) + i))
                        .orElseThrow();
                long trieWeight = weights.getOrDefault(key.trie(), leaves.weight());
                forecast.grow(leaves, key.prefix().length(), trieWeight, oneIn, hash);
            }
        }
        return forecast;
    }
}
