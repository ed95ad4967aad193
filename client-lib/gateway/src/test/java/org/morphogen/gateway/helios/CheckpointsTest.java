package org.morphogen.gateway.helios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;

class CheckpointsTest {
    private static final Network MAINNET = Network.of(1);
    private static final long TODAY = 13_000_000;
    private static final long DAY = 7200;
    private static final long YESTERDAY = TODAY - DAY;
    private static final long LONG_AGO = TODAY - 15 * DAY;

    /** The slots whose bootstraps are served. */
    private final Set<Long> served = new CopyOnWriteArraySet<>(List.of(TODAY, YESTERDAY, LONG_AGO));

    private volatile long finalized = TODAY;
    private HttpServer client;

    @TempDir
    private Path folder;

    @BeforeEach
    void start() throws IOException {
        client = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        client.createContext("/", this::answer);
        client.start();
    }

    @AfterEach
    void stop() {
        client.stop(0);
    }

    @Test
    void withoutAnyTheClientsIsTrustedWithAWarning() throws InterruptedException {
        Checkpoints checkpoints = checkpoints(Optional.empty());

        assertThat(checkpoints.choose()).isEqualTo(root(TODAY));
        finalized = YESTERDAY;
        assertThat(checkpoints.choose()).as("the one that the warning names").isEqualTo(root(TODAY));
        assertThat(checkpoints.caveat().orElseThrow()).contains(root(TODAY).toString(), "trusted", "--checkpoint");
    }

    @Test
    void theUsersComesFirstAndThenTheKeptOne() throws Exception {
        keep(YESTERDAY);
        Checkpoints kept = checkpoints(Optional.empty());

        assertThat(checkpoints(Optional.of(root(TODAY))).choose()).isEqualTo(root(TODAY));
        assertThat(checkpoints(Optional.of(root(LONG_AGO))).choose()).isEqualTo(root(YESTERDAY));
        assertThat(kept.choose()).isEqualTo(root(YESTERDAY));
        assertThat(kept.caveat()).isEmpty();
    }

    @Test
    void anOldKeptOneIsReplacedAlthoughTheClientHasPrunedIt() throws Exception {
        keep(LONG_AGO);
        served.remove(LONG_AGO);

        assertThat(checkpoints(Optional.empty()).choose()).isEqualTo(root(TODAY));
    }

    @Test
    void theClientGainsNoTrustByWithholdingACheckpoint() throws IOException {
        served.remove(YESTERDAY);
        assertFails(Optional.of(root(YESTERDAY)), FailureReason.UNAVAILABLE, "finality_checkpoints");

        keep(YESTERDAY);
        assertFails(Optional.empty(), FailureReason.UNAVAILABLE, "does not serve");
    }

    @Test
    void anOldOneOfTheUsersIsRefused() {
        assertFails(Optional.of(root(LONG_AGO)), FailureReason.SETTINGS_INVALID, "finalized checkpoint root");
    }

    @Test
    void aClientThatIsBehindOrAwayIsAwaited() {
        finalized = LONG_AGO;
        assertFails(Optional.empty(), FailureReason.UNAVAILABLE, "in sync");

        client.stop(0);
        assertFails(Optional.empty(), FailureReason.UNAVAILABLE, "Check that it runs");
    }

    @Test
    void sepoliaIsRefusedAtOnce() {
        assertThatThrownBy(() -> Network.of(11_155_111)).hasMessageContainingAll("Sepolia", "--headers");
    }

    private void assertFails(Optional<Bytes32> named, FailureReason reason, String words) {
        assertThatThrownBy(() -> checkpoints(named).choose())
                .hasMessageContaining(words)
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private Checkpoints checkpoints(Optional<Bytes32> named) {
        URI url = URI.create("http://127.0.0.1:" + client.getAddress().getPort());
        return new Checkpoints(
                new HeliosSettings(url, named), MAINNET, folder, InstantSource.fixed(MAINNET.timeOf(TODAY)));
    }

    private void keep(long slot) throws IOException {
        checkpoints(Optional.empty()).keep(root(slot));
        Files.setLastModifiedTime(folder.resolve("checkpoint-mainnet"), FileTime.from(MAINNET.timeOf(slot)));
    }

    /** Returns the root of a header in which all but the slot is zero. */
    private static Bytes32 root(long slot) {
        Bytes32 root = Bytes32.of(ByteBuffer.allocate(Bytes32.LENGTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(slot)
                .array());
        Bytes32 zeros = Bytes32.ZERO;
        for (int level = 0; level < 3; level++) {
            root = Sha256.of(Bytes.concat(root.bytes(), zeros.bytes()));
            zeros = Sha256.of(Bytes.concat(zeros.bytes(), zeros.bytes()));
        }
        return root;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            Optional<String> data = path.equals("/eth/v1/beacon/states/head/finality_checkpoints")
                    ? Optional.of("{'finalized':{'root':'" + root(finalized) + "'}}")
                    : served.stream()
                            .filter(slot -> path.equals("/eth/v1/beacon/light_client/bootstrap/" + root(slot)))
                            .map(CheckpointsTest::bootstrap)
                            .findFirst();
            byte[] body =
                    ("{'data':" + data.orElse("null") + "}").replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(data.isPresent() ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static String bootstrap(long slot) {
        return "{'header':{'beacon':{'slot':'%d','proposer_index':'0','parent_root':'%s','state_root':'%s','body_root':'%s'}}}"
                .formatted(slot, Bytes32.ZERO, Bytes32.ZERO, Bytes32.ZERO);
    }
}
