package org.morphogen.coordinator.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.snapshot.SnapshotDirectory;

/** Builds a snapshot of a state, renews it, and compares it with the header that an execution client has. */
class StateOfSnapshotTest {
    private static final String HASH = "0x" + "ab".repeat(32);

    private HttpServer node;
    private volatile String stateRoot = "";

    @TempDir
    Path folder;

    @BeforeEach
    void build() throws IOException {
        Path genesis = Files.writeString(
                folder.resolve("genesis.json"),
                SyntheticState.random(3, 100, 50).genesis());
        Outcome built = SnapshotMain.run(
                "build", "--out", first(), "--state", genesis, "--block-number", 7, "--block-hash", HASH);
        assertThat(built.exitCode()).as(built.err()).isZero();
        stateRoot =
                SnapshotDirectory.open(first()).manifest().block().stateRoot().toString();
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", this::answer);
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] reply =
                ("{\"jsonrpc\":\"2.0\",\"id\":0,\"result\":{\"number\":\"0x7\",\"hash\":\"%s\",\"parentHash\":\"%s\","
                                + "\"stateRoot\":\"%s\",\"timestamp\":\"0x1\",\"transactions\":[]}}")
                        .formatted(HASH, Bytes32.ZERO, stateRoot)
                        .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, reply.length);
        exchange.getResponseBody().write(reply);
        exchange.close();
    }

    private Path first() {
        return folder.resolve("first");
    }

    private String url() {
        return "http://127.0.0.1:" + node.getAddress().getPort();
    }

    @Test
    @Tag("slow")
    void verifyTellsWhatIsProvedAndWhatNot() {
        assertThat(SnapshotMain.run("verify", first()).out())
                .contains("proved: 100 accounts")
                .contains("not proved: only the snapshot's creator says that block 7 has this state root");
        assertThat(SnapshotMain.run("verify", first(), "--ethereum-node", url()).out())
                .contains("proved: the execution client has block 7 with this hash and state root");
        assertThat(SnapshotMain.run("verify", first(), "--state-root", stateRoot.substring(2))
                        .out())
                .contains("the state root is the one that you gave; number and hash of the block are not proved");
    }

    @Test
    @Tag("slow")
    void snapshotOfAnotherBlockIsRefused() {
        String wrong = "0x" + "12".repeat(32);
        for (String option : new String[] {"--state-root", "--block-hash"}) {
            Outcome refused = SnapshotMain.run("verify", first(), option, wrong);

            assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(refused.err()).contains("of the wrong block").contains(wrong);
        }
        stateRoot = wrong;
        assertThat(SnapshotMain.run("verify", first(), "--ethereum-node", url()).err())
                .contains("the state root of its block is")
                .contains("not " + wrong);
    }

    @Test
    @Tag("slow")
    void aRebuildNamesTheOptionsThatItDoesNotRepeat() {
        Path source = folder.resolve("source");
        SnapshotMain.run(
                "build", "--out", source, "--state", first(), "--accounts", "--renew-blocks=900", "--renew-by-load=30");

        assertThat(SnapshotMain.run("build", "--out", folder.resolve("bare"), "--state", source)
                        .err())
                .contains("with --accounts,", "with --renew-blocks 900,", "with --renew-by-load 30,");
        assertThat(SnapshotMain.run(
                                "build",
                                "--out",
                                folder.resolve("changed"),
                                "--state",
                                source,
                                "--accounts",
                                "--renew-blocks=800",
                                "--renew-by-load=20")
                        .err())
                .contains("block 7")
                .doesNotContain("Warning");
    }

    @Test
    @Tag("slow")
    void snapshotIsRenewedWithoutAnyOtherInput() {
        Path renewed = folder.resolve("renewed");
        Outcome built = SnapshotMain.run("build", "--out", renewed, "--state", first(), "--seed", "12".repeat(32));

        assertThat(built.err()).contains("block 7").doesNotContain("Warning");
        SnapshotDirectory before = SnapshotDirectory.open(first());
        SnapshotDirectory after = SnapshotDirectory.open(renewed);
        assertThat(after.manifest().block()).isEqualTo(before.manifest().block());
        assertThat(after.digest()).isNotEqualTo(before.digest());
        assertThat(SnapshotMain.run("verify", renewed, "--state-root", stateRoot)
                        .exitCode())
                .isZero();
    }
}
