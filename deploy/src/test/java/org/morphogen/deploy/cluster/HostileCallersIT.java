package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.grpc.ManagedChannel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.TablePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.input.InputFormat;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.fixture.Seeds;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.row.BasicAccount;
import org.morphogen.row.BytesN;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/**
 * Attacks on a node and a coordinator by clients without a certificate. The attacks come from another address of this
 * machine and hit real processes, while honest clients look accounts up. Each attack has a limited size and is
 * disconnected when its test ends. Runs only on Linux, where all loopback addresses work without configuration.
 */
@EnabledIf(
        value = "org.morphogen.fixture.Loopback#hasSeveralAddresses",
        disabledReason = "needs several loopback addresses")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostileCallersIT {
    private static final String ELSEWHERE = "127.0.0.2";
    private static final String QUERY = QueryServiceGrpc.getQueryMethod().getFullMethodName();
    private static final String FETCH = SnapshotServiceGrpc.getFetchMethod().getFullMethodName();
    private static final String WATCH = ClusterViewServiceGrpc.getWatchMethod().getFullMethodName();
    private static final int CALLS_A_CONNECTION = 32;
    private static final int MIB = 1 << 20;
    private static final int LOOKUPS = 20;

    private static final String WIDE = "wide";
    private static final int WIDE_KEYS = 600;

    private static final Address LARGEST = Address.parse("0x5abfec25f74cd88437631a7731906932776356f9");
    private static final BasicAccount LARGEST_ACCOUNT =
            new BasicAccount(new BigInteger("11901484239480000000000000"), 0, false);

    @TempDir
    private static Path folder = Path.of("");

    private final List<RawConnection> connections = new ArrayList<>();
    private final List<RawWebSocket> webSockets = new ArrayList<>();
    private RunningCluster cluster;
    /** Where web pages reach the node, as the view says. */
    private Endpoint pages;

    @BeforeAll
    void startCluster() {
        cluster = RunningCluster.startInJvmBut(
                Set.of("zookeeper-0", "coordinator-0", "node-0a"), folder, 1, 1, "", "httpListen: 127.0.0.1:0\n");
        cluster.publish(new SnapshotPlan(
                MainnetGenesis.BLOCK,
                List.of(
                        MainnetGenesis.accounts(),
                        new TablePlan(WIDE, new BytesN(4096), new WideInput(), InputFormat.CSV)),
                MasterSeed.of(MainnetGenesis.BLOCK),
                LoadFactor.DEFAULT,
                RunningCluster.CHUNK_ROWS));
        pages = Endpoint.parse(serving().getShards(0).getReplicas(0).getWebEndpoint());
    }

    @AfterEach
    void hangUp() throws IOException {
        for (RawConnection connection : connections) {
            connection.close();
        }
        connections.clear();
        for (RawWebSocket webSocket : webSockets) {
            webSocket.close();
        }
        webSockets.clear();
    }

    @AfterAll
    void stopCluster() throws IOException {
        cluster.close();
    }

    @Test
    void nonsenseFillsNoLog() throws IOException {
        List<byte[]> nonsense = List.of(
                RawConnection.framed(4, new byte[] {-1, -1, -1, -1}),
                RawConnection.framed(Integer.MAX_VALUE, new byte[1]),
                new byte[] {1, 0, 0, 0, 1, 0},
                new byte[] {-1, 0, 0, 0, 1, 0},
                new byte[1]);
        long before = Files.size(log("node-0a"));
        int sent = 0;
        for (int i = 0; i < 20; i++) {
            RawConnection attacker = toNode();
            for (String method : List.of(QUERY, FETCH, "no.such.Service/Method")) {
                for (byte[] bytes : nonsense) {
                    attacker.send(attacker.begin(method), bytes, true);
                    sent++;
                }
            }
            await().until(() -> attacker.isLost() || attacker.endedCalls() == 3 * nonsense.size());
            for (byte[] bytes : nonsense) {
                toPages().write(bytes);
                toPages().send(bytes.length, bytes);
                sent += 2;
            }
        }

        assertThat(Files.size(log("node-0a")) - before).isLessThan(sent);
        honestLookupsSucceed();
    }

    @Test
    void messagesOfUnknownFieldsEndNoProcess() throws IOException {
        byte[] fields = unknownFields(MIB);
        byte[] message = RawConnection.framed(fields.length, fields);
        byte[] allButTheLast = Arrays.copyOf(message, message.length - 1);
        byte[] theLast = {message[message.length - 1]};
        List<List<Integer>> calls = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            RawConnection attacker = toNode();
            List<Integer> streams = new ArrayList<>();
            for (int call = 0; call < 16; call++) {
                int stream = attacker.begin(QUERY);
                attacker.send(stream, allButTheLast, false);
                streams.add(stream);
            }
            calls.add(streams);
        }
        for (int i = 0; i < calls.size(); i++) {
            for (int stream : calls.get(i)) {
                connections.get(i).send(stream, theLast, true);
            }
        }

        honestLookupsSucceed();
        cluster.processes().forEach(ChildProcess::requireAlive);
    }

    @Test
    void answersThatNobodyTakesKeepNobodyOut() throws IOException {
        byte[] question = wideQuestion(128);
        for (int i = 0; i < 6; i++) {
            RawConnection attacker = toNode();
            for (int call = 0; call < CALLS_A_CONNECTION; call++) {
                attacker.send(attacker.begin(QUERY), RawConnection.framed(question.length, question), false);
            }
        }

        honestLookupsSucceed();
    }

    @Test
    void filesThatNobodyTakesKeepNobodyOut() throws IOException {
        byte[] request = FetchRequest.newBuilder()
                .setSnapshotDigest(serving().getSnapshotDigest())
                .setFile(wide().chunks().getFirst().file())
                .build()
                .toByteArray();
        for (int i = 0; i < 40; i++) {
            RawConnection attacker = toCoordinator();
            for (int call = 0; call < CALLS_A_CONNECTION; call++) {
                attacker.call(FETCH, request);
            }
        }

        honestLookupsSucceed();
    }

    @Test
    void watchersFromOneAddressLeaveRoomForOthers() throws IOException {
        for (int i = 0; i < 320; i++) {
            RawConnection attacker = toCoordinator();
            for (int call = 0; call < CALLS_A_CONNECTION; call++) {
                attacker.call(WATCH, new byte[0]);
            }
        }

        ManagedChannel channel =
                GrpcChannels.channel(cluster.party(0).coordinator(), TlsSettings.NONE, Thread::startVirtualThread);
        try {
            assertThat(ClusterViewServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(20, TimeUnit.SECONDS)
                            .watch(WatchViewRequest.getDefaultInstance())
                            .next()
                            .hasServing())
                    .isTrue();
        } finally {
            channel.shutdownNow();
        }
        honestLookupsSucceed();
    }

    @Test
    void oneConnectionDoesNotTakeAllPlacesForQueries() throws Exception {
        byte[] question = wideQuestion(64);
        byte[] framed = RawConnection.framed(question.length, question);
        RawConnection attacker = toNode();
        Thread asking = Thread.startVirtualThread(() -> {
            while (!Thread.currentThread().isInterrupted() && !attacker.isLost()) {
                attacker.send(attacker.begin(QUERY), framed, false);
            }
        });

        honestLookupsSucceed();
        asking.interrupt();
        asking.join();
    }

    @Test
    void aConnectionThatResetsItsCallsIsEnded() throws IOException {
        RawConnection attacker = toNode();
        for (int i = 0; i < 20_000 && !attacker.isLost(); i++) {
            attacker.reset(attacker.begin(QUERY));
        }

        await().until(attacker::isLost);
        honestLookupsSucceed();
    }

    @Test
    void messagesThatNeverEndAreNotKept() throws IOException {
        byte[] part = RawConnection.framed(MIB, new byte[MIB - 1]);
        for (int i = 0; i < 12; i++) {
            RawConnection attacker = toNode();
            for (int call = 0; call < CALLS_A_CONNECTION; call++) {
                attacker.send(attacker.begin(QUERY), part, false);
            }
        }

        assertThat(connections.stream().mapToInt(RawConnection::endedCalls).sum())
                .as("calls that the node ended")
                .isPositive();
        honestLookupsSucceed();
    }

    @Test
    void webSocketsThatNeitherReadNorFinishKeepNobodyOut() throws IOException {
        byte[] question = wideQuestion(128);
        for (int i = 0; i < 4 * CALLS_A_CONNECTION; i++) {
            toPages().send(question.length, question);
        }
        honestLookupsSucceed();
        hangUp();

        byte[] part = new byte[MIB - 1];
        for (int i = 0; i < 12 && webSockets.stream().noneMatch(RawWebSocket::isLost); i++) {
            for (int call = 0; call < CALLS_A_CONNECTION; call++) {
                toPages().send(MIB, part);
            }
        }
        await("a connection that the node ends").until(() -> webSockets.stream().anyMatch(RawWebSocket::isLost));
        honestLookupsSucceed();
    }

    @Test
    void halfARequestDoesNotBlockTheMetrics() throws Exception {
        Matcher address =
                Pattern.compile("metrics are at http://127.0.0.1:(\\d+)").matcher(Files.readString(log("node-0a")));
        assertThat(address.find()).isTrue();
        int port = Integer.parseInt(address.group(1));
        try (Socket half = new Socket(InetAddress.getLoopbackAddress(), port);
                HttpClient scraper = HttpClient.newHttpClient()) {
            half.getOutputStream().write("GET /metrics HT".getBytes(StandardCharsets.US_ASCII));

            HttpResponse<String> metrics = scraper.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                            .timeout(Duration.ofSeconds(20))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());

            assertThat(metrics.body()).contains("morphogen_node_state");
        }
    }

    @Test
    void aTerminalThatClosesEndsNoServer() throws Exception {
        for (ChildProcess process : cluster.processes()) {
            int sent = new ProcessBuilder("kill", "-HUP", Long.toString(process.pid()))
                    .start()
                    .waitFor();
            assertThat(sent).isZero();
        }

        honestLookupsSucceed();
        cluster.processes().forEach(ChildProcess::requireAlive);
    }

    private void honestLookupsSucceed() {
        try (MorphogenClient client = cluster.connect()) {
            for (int i = 0; i < LOOKUPS; i++) {
                assertThat(client.lookup(MainnetGenesis.TABLE, LARGEST))
                        .isInstanceOfSatisfying(
                                Found.class, found -> assertThat(found.value()).isEqualTo(LARGEST_ACCOUNT));
            }
        }
    }

    private RawConnection toNode() throws IOException {
        return remembered(new RawConnection(ELSEWHERE, cluster.party(0).node(0)));
    }

    /** Returns a stream of queries that comes in at the node's door for web pages. */
    private RawWebSocket toPages() throws IOException {
        RawWebSocket webSocket = new RawWebSocket(ELSEWHERE, pages, QUERY);
        webSockets.add(webSocket);
        return webSocket;
    }

    private RawConnection toCoordinator() throws IOException {
        return remembered(new RawConnection(ELSEWHERE, cluster.party(0).coordinator()));
    }

    private RawConnection remembered(RawConnection connection) {
        connections.add(connection);
        return connection;
    }

    private static Path log(String process) {
        return folder.resolve("party-0").resolve("logs").resolve(process + ".log");
    }

    private ServedGeneration serving() {
        try (PartyAdminClient admin = new PartyAdminClient(cluster.party(0))) {
            return admin.status().getView().getServing();
        }
    }

    private TableManifest wide() {
        return SnapshotDirectory.open(cluster.party(0).snapshots().resolve("genesis"))
                .manifest()
                .table(WIDE)
                .orElseThrow();
    }

    /** Returns a query for {@code rowsAWay} rows of 4 KiB in each of three ways. */
    private byte[] wideQuestion(int rowsAWay) {
        ServedGeneration serving = serving();
        TableManifest wide = wide();
        byte[] key = DpfKeyCodec.encode(new DpfKeyGenerator(Seeds.secureRandom())
                .generate(wide.geometry().domain(), 1)
                .of(0));
        QueryRequest.Builder question = QueryRequest.newBuilder()
                .setQueryId(1)
                .setGeneration(serving.getGeneration())
                .setEpoch(serving.getHead().getEpoch())
                .setEpochMark(serving.getHead().getDigest().substring(0, 16))
                .setTable(WIDE);
        for (int way = 0; way < wide.ways(); way++) {
            question.addWays(WayKeys.newBuilder()
                    .setWay(way)
                    .addChunks(ChunkRange.newBuilder().setCount(wide.geometry().chunksPerWay()))
                    .addAllKeys(Collections.nCopies(rowsAWay, ByteString.copyFrom(key))));
        }
        return question.build().toByteArray();
    }

    /** Returns a message of about {@code bytes} bytes with only unknown fields, each used once. */
    private static byte[] unknownFields(int bytes) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream(bytes);
        CodedOutputStream fields = CodedOutputStream.newInstance(message);
        int size = 0;
        for (int number = 100; size + CodedOutputStream.computeBoolSize(number, true) <= bytes; number++) {
            fields.writeBool(number, true);
            size += CodedOutputStream.computeBoolSize(number, true);
        }
        fields.flush();
        return message.toByteArray();
    }

    /** The input of a table whose rows have 4 KiB. */
    private record WideInput() implements TableInput {
        @Override
        public String name() {
            return "wide.csv";
        }

        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public InputStream open() {
            StringBuilder lines = new StringBuilder("key,value\n");
            for (int key = 0; key < WIDE_KEYS; key++) {
                lines.append("0x%08x,0x01%n".formatted(key));
            }
            return new ByteArrayInputStream(lines.toString().getBytes(StandardCharsets.UTF_8));
        }
    }
}
