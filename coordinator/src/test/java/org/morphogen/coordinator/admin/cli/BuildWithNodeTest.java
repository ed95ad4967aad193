package org.morphogen.coordinator.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.coordinator.building.state.SyntheticState.Entry;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.FakeEthereumNode;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Builds a snapshot from an export without code, as geth writes it; an execution client tells the block and the code.
 */
class BuildWithNodeTest {
    /** Has more codes than one request asks for. */
    private static final SyntheticState STATE = SyntheticState.random(14, 700, 50);

    /** The block of the state is further from the newest than one request for headers reaches. */
    private static final int NUMBER = 40;

    private static final int NEWEST = 130;

    /** What the builder makes when it is given the block and all code. */
    private static SnapshotDirectory expected;

    private FakeEthereumNode node;

    @TempDir
    Path folder;

    @BeforeAll
    static void buildWithoutANode(@TempDir Path own) throws IOException {
        Path genesis = Files.writeString(own.resolve("genesis.json"), STATE.genesis());
        Path out = own.resolve("expected");
        Bytes32 hash = Chains.info('a', NUMBER).hash();
        Outcome built = SnapshotMain.run(
                "build", "--out", out, "--state", genesis, "--block-number", NUMBER, "--block-hash", hash);
        assertThat(built.exitCode()).as(built.err()).isZero();
        expected = SnapshotDirectory.open(out);
    }

    @BeforeEach
    void start() throws IOException {
        Files.write(export(), SyntheticState.export(STATE.accountEntries(), STATE.slotEntries()));
        node = new FakeEthereumNode();
        node.serve(chainUpTo(NEWEST));
        STATE.codeEntries().forEach(code -> node.hasCode(hash(code), code.value()));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    @Tag("slow")
    void blockIsFoundByItsRootAndEachCodeIsFetchedOnce() {
        Outcome built = build();

        assertAsExpected(built);
        assertThat(built.err()).contains("The snapshot is of block " + NUMBER + ", " + block().hash());
        assertThat(node.callsOf("debug_dbGet"))
                .isEqualTo(STATE.codeEntries().size())
                .isGreaterThan(100);
    }

    @Test
    @Tag("slow")
    void nodeIsAskedOnlyForCodeThatTheFileLacks() throws IOException {
        List<Entry> codes = STATE.codeEntries();
        Path file = Files.write(folder.resolve("code.rlp"), SyntheticState.export(codes.subList(3, codes.size())));

        assertAsExpected(build("--code", file));
        assertThat(node.callsOf("debug_dbGet")).isEqualTo(3);
    }

    @Test
    @Tag("slow")
    void nodeWithoutTheBlockStopsTheBuildUntilItIsInSync() {
        node.serve(chainUpTo(NUMBER - 1));

        assertRefused(
                ExitCode.USAGE,
                "none of the execution client's blocks from 0 to 39 has the state root " + block().stateRoot());

        node.serve(chainUpTo(NUMBER));
        assertAsExpected(build());
    }

    @Test
    @Tag("slow")
    void aNamedBlockIsComparedWithTheNodes() {
        Outcome refused = build(
                "--block-number",
                NUMBER + 1,
                "--block-hash",
                Chains.info('a', NUMBER + 1).hash());

        assertThat(refused.exitCode()).as(refused.err()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("but the input has the root " + block().stateRoot());
        assertAsExpected(build("--block-number", NUMBER, "--block-hash", block().hash()));
    }

    @Test
    @Tag("slow")
    void wrongCodeIsNotTaken() {
        Entry code = STATE.codeEntries().getLast();
        byte[] wrong = code.value().clone();
        wrong[0] ^= 1;
        node.hasCode(hash(code), wrong);

        assertRefused(ExitCode.USAGE, "no code found for 1 hashes, including " + hash(code));

        node.hasCode(hash(code), code.value());
        assertAsExpected(build());
    }

    @Test
    void nodeWithoutDebugCallsIsToldHowToServeThem() {
        node.doesNotKnow("debug_dbGet");

        assertRefused(ExitCode.FAILED, "--http.api eth,debug");
    }

    private void assertAsExpected(Outcome built) {
        assertThat(built.exitCode()).as(built.err()).isZero();
        SnapshotDirectory snapshot = SnapshotDirectory.open(out());
        assertThat(snapshot.manifest().block()).isEqualTo(block());
        assertThat(snapshot.digest()).isEqualTo(expected.digest());
    }

    private void assertRefused(int exitCode, String why) {
        Outcome refused = build();
        assertThat(refused.err()).contains(why);
        assertThat(refused.exitCode()).isEqualTo(exitCode);
        assertThat(out()).doesNotExist();
    }

    private Outcome build(Object... more) {
        List<Object> args =
                new ArrayList<>(List.of("build", "--out", out(), "--state", export(), "--ethereum-node", node.url()));
        args.addAll(List.of(more));
        return SnapshotMain.run(args.toArray());
    }

    private Path export() {
        return folder.resolve("state.rlp");
    }

    private Path out() {
        return folder.resolve("snapshot");
    }

    private static BlockInfo block() {
        return expected.manifest().block();
    }

    /** Returns a chain in which only block {@link #NUMBER} has the root of the state. */
    private static List<Chains.Block> chainUpTo(int newest) {
        return Chains.branch('a', Chains.info('a', 0), newest).stream()
                .map(made -> made.info().number() == NUMBER
                        ? new Chains.Block(
                                block(), made.parentHash(), made.transactions(), made.trace(), made.withdrawals())
                        : made)
                .toList();
    }

    private static Bytes32 hash(Entry code) {
        return Bytes32.of(Arrays.copyOfRange(code.key(), 1, code.key().length));
    }
}
