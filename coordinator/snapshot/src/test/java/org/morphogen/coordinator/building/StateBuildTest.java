package org.morphogen.coordinator.building;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.StateSnapshots.Bytes;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.coordinator.building.state.SyntheticState.Entry;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.row.BasicAccount;
import org.morphogen.row.BytesValue;
import org.morphogen.snapshot.Manifest;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/** Builds snapshots of whole states. */
class StateBuildTest {
    private static final long SEED = 5;
    private static final SyntheticState STATE = SyntheticState.random(SEED, 2000, 3000);

    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void everyFormatGivesTheSameSnapshot() throws IOException {
        byte[] export = STATE.export();
        StateSnapshots.build(export, folder.resolve("export"));
        StateSnapshots.build(Plans.packed(export), folder.resolve("packed"));
        SnapshotBuilder.build(
                StateSnapshots.plan(Bytes.of(STATE.genesis())), folder.resolve("genesis"), BuildListener.SILENT);
        byte[] withoutCode = SyntheticState.export(STATE.accountEntries(), STATE.slotEntries());
        StatePlan twoFiles = new StatePlan(
                new Bytes("state", withoutCode),
                Optional.of(new Bytes("code", SyntheticState.export(STATE.codeEntries()))),
                Optional.empty(),
                true);
        SnapshotBuilder.build(
                SnapshotPlan.ofState(StateSnapshots.BLOCK, twoFiles), folder.resolve("code"), BuildListener.SILENT);

        for (String other : List.of("packed", "genesis", "code")) {
            assertThat(Plans.files(folder.resolve(other))).as(other).isEqualTo(Plans.files(folder.resolve("export")));
        }
        assertThat(Plans.names(folder)).containsExactly("code", "export", "genesis", "packed");
    }

    @Test
    @Tag("slow")
    void anyNumberOfThreadsGivesTheSameBytes() throws IOException {
        // One contract whose slots take several batches, and small contracts around it.
        byte[] export = SyntheticState.random(SEED, 300, 150_000).export();
        for (int threads : new int[] {1, 7}) {
            SnapshotBuilder.build(
                    StateSnapshots.plan(export), folder.resolve("threads-" + threads), threads, BuildListener.SILENT);
        }

        assertThat(Plans.files(folder.resolve("threads-7"))).isEqualTo(Plans.files(folder.resolve("threads-1")));
    }

    /** Builds each trie with one builder from its first leaf to its last, and looks all pieces up as a client would. */
    @Test
    @Tag("slow")
    void everyPieceIsFoundWhereAClientLooks() throws IOException {
        Path out = folder.resolve("snapshot");
        BuildReport report = StateSnapshots.build(STATE.export(), out);
        List<Map.Entry<PieceKey, byte[]>> pieces = new ArrayList<>();
        Bytes32 root = build(TrieId.WORLD, STATE.accountEntries(), 1, pieces);
        List<Entry> slots = STATE.slotEntries();
        for (int first = 0, end; first < slots.size(); first = end) {
            Bytes32 contract = Bytes32.read(slots.get(first).key(), 1);
            end = first;
            while (end < slots.size() && Bytes32.read(slots.get(end).key(), 1).equals(contract)) {
                end++;
            }
            build(TrieId.storageOf(contract), slots.subList(first, end), 1 + Bytes32.LENGTH, pieces);
        }

        assertThat(report.snapshot().manifest().block().stateRoot()).isEqualTo(root);
        try (SnapshotRows accountBranches = new SnapshotRows(out, "account-branches");
                SnapshotRows accountGroups = new SnapshotRows(out, "account-groups");
                SnapshotRows slotBranches = new SnapshotRows(out, "slot-branches");
                SnapshotRows slotGroups = new SnapshotRows(out, "slot-groups")) {
            for (Map.Entry<PieceKey, byte[]> piece : pieces) {
                boolean world = piece.getKey().trie().equals(TrieId.WORLD);
                byte[] key = piece.getKey().bytes();
                switch (piece.getKey().shape()) {
                    case BRANCH ->
                        assertThat((world ? accountBranches : slotBranches).find(key))
                                .containsExactly(new BytesValue(piece.getValue()));
                    case GROUP ->
                        assertThat((world ? accountGroups : slotGroups).findItems(key))
                                .containsExactly(piece.getValue());
                }
            }
            long keys = accountBranches.table().keys()
                    + accountGroups.table().keys()
                    + slotBranches.table().keys()
                    + slotGroups.table().keys();
            assertThat(keys).isEqualTo(pieces.size());
        }
        assertThat(SnapshotVerifier.verify(report.snapshot()).keys()).isGreaterThan(pieces.size());
    }

    private static Bytes32 build(TrieId trie, List<Entry> leaves, int keyAt, List<Map.Entry<PieceKey, byte[]>> pieces) {
        TrieBuilder builder = new TrieBuilder(
                TrieKind.ofEthereum(), trie, StatePlan.LIMIT, (key, piece) -> pieces.add(Map.entry(key, piece)));
        for (Entry leaf : leaves) {
            builder.add(Arrays.copyOfRange(leaf.key(), keyAt, keyAt + Bytes32.LENGTH), leaf.value());
        }
        return builder.finish().root();
    }

    @Test
    @Tag("slow")
    void accountsAndCodeAreFoundAgain() throws IOException {
        Path out = folder.resolve("snapshot");
        StateSnapshots.build(STATE.export(), out);

        try (SnapshotRows accounts = new SnapshotRows(out, "accounts");
                SnapshotRows code = new SnapshotRows(out, "code")) {
            for (Entry account : STATE.accountEntries()) {
                AccountLeaf leaf = AccountLeaf.ofStored(account.value());
                assertThat(accounts.find(Arrays.copyOfRange(account.key(), 1, 33)))
                        .containsExactly(new BasicAccount(
                                leaf.balance(), leaf.nonce(), !leaf.codeHash().equals(AccountLeaf.NO_CODE)));
            }
            for (Entry entry : STATE.codeEntries()) {
                byte[] found = new byte[0];
                for (int page = 0; page * 2028 < entry.value().length; page++) {
                    byte[] key = Arrays.copyOfRange(entry.key(), 1, 34);
                    key[32] = (byte) page;
                    byte[] value = ((BytesValue) code.find(key).getFirst()).bytes();
                    found = Arrays.copyOf(found, found.length + value.length);
                    System.arraycopy(value, 0, found, found.length - value.length, value.length);
                }
                assertThat(Keccak256.of(found).bytes()).isEqualTo(Arrays.copyOfRange(entry.key(), 1, 33));
            }
        }
    }

    @Test
    void manifestTellsTheTriesAndWhenToRenew() {
        Manifest manifest = StateSnapshots.build(STATE.export(), folder.resolve("snapshot"))
                .snapshot()
                .manifest();

        assertThat(manifest.sources()).hasSameSizeAs(manifest.tables());
        assertThat(LoadLimit.of(manifest))
                .allMatch(limit -> limit.checkBlocks() == LoadLimit.DEFAULT_CHECK_BLOCKS)
                .extracting(LoadLimit::table)
                .containsExactlyInAnyOrder(
                        StateTables.ACCOUNT_BRANCHES,
                        StateTables.ACCOUNT_GROUPS,
                        StateTables.SLOT_BRANCHES,
                        StateTables.SLOT_GROUPS,
                        StateTables.CODE,
                        StateTables.ACCOUNTS);
        assertThat(manifest.tries()).hasSize(2).allSatisfy(trie -> {
            assertThat(trie.limit()).isEqualTo(3072);
            assertThat(trie.levels()).isEqualTo(8);
        });
        assertThat(manifest.renewAt()).isEqualTo(7 + Manifest.DEFAULT_RENEW_BLOCKS);
    }

    /** Parties of different releases must build the same bytes, so another forecast needs another {@link TableSizing}. */
    @Test
    @Tag("slow")
    void forecastIsTheSameOnEveryMachineAndWithAnyThreads() {
        SnapshotPlan plan =
                StateSnapshots.plan(SyntheticState.random(1, 2_000, 140_000).export());

        for (int threads : List.of(1, 3)) {
            BuildReport report =
                    SnapshotBuilder.build(plan, folder.resolve("by-" + threads), threads, BuildListener.SILENT);
            assertThat(report.snapshot().digest().hex())
                    .isEqualTo("29be36899fc7c6e9b34ae154a48ea4aa56693376ad7e71ef5298f3bc5c16d79e");
        }
    }

    /** Accounts that need no table of their own still make all of them, so that a growing chain finds them there. */
    @Test
    void stateOfOneAccountIsPossible() {
        byte[] export = SyntheticState.random(SEED, 1, 0).export();

        BuildReport report = StateSnapshots.build(export, folder.resolve("snapshot"));

        assertThat(report.snapshot().manifest().tables()).hasSize(6);
        assertThat(SnapshotVerifier.verify(report.snapshot()).keys()).isGreaterThanOrEqualTo(2);
    }
}
