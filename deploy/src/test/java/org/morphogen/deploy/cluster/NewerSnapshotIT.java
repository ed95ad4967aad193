package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.TablePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.coordinator.generation.retirement.Retirement;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.genesis.RecordedBlocks;
import org.morphogen.fixture.Waits;
import org.morphogen.hash.Bytes32;
import org.morphogen.row.Account32;
import org.morphogen.row.BasicAccount;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.LoggerFactory;

/**
 * A newer snapshot is published while two parties of real processes follow recorded blocks and clients look accounts
 * up.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class NewerSnapshotIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long MIDDLE = 10;
    private static final Duration GRACE = Duration.ofSeconds(4);
    private static final Duration PAUSE = Duration.ofMillis(50);

    @TempDir
    private static Path folder = Path.of("");

    private RunningCluster cluster;
    private final Map<String, BigInteger> balances = new LinkedHashMap<>();
    private final Map<String, Long> nonces = new LinkedHashMap<>();

    @BeforeAll
    void startCluster() throws IOException {
        Path blocks = folder.resolve("blocks.jsonl");
        RecordedBlocks.write(blocks);
        replay(RecordedBlocks.LAST, balances, nonces);
        String settings = """
                retiredGenerationGrace: %ds
                blockFile: %s
                otherParty:
                  coordinators: ["%s"]
                """.formatted(GRACE.toSeconds(), blocks, RunningCluster.OTHER_COORDINATOR);
        cluster = RunningCluster.startInJvmBut(Set.of(), folder, 1, 1, settings, "");
        cluster.publish(MainnetGenesis.plan(RecordedBlocks.BASE, RunningCluster.CHUNK_ROWS));
    }

    /** Adds the balances and nonces of all touched accounts up to this block, as the recorded node reported them. */
    private static void replay(long upTo, Map<String, BigInteger> balances, Map<String, Long> nonces)
            throws IOException {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(RecordedBlocks.open(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode block = JSON.readTree(line);
                if (Long.decode(block.get("number").asText()) > upTo) {
                    return;
                }
                for (JsonNode transaction : block.get("trace")) {
                    transaction.get("result").get("post").properties().forEach(account -> {
                        JsonNode after = account.getValue();
                        if (after.has("balance")) {
                            String hex = after.get("balance").asText().substring(2);
                            balances.put(account.getKey(), new BigInteger(hex, 16));
                        }
                        if (after.has("nonce")) {
                            nonces.put(account.getKey(), after.get("nonce").asLong());
                        }
                    });
                }
            }
        }
    }

    @AfterAll
    void stopCluster() throws IOException {
        cluster.close();
    }

    @Test
    @Order(1)
    void everyTouchedAccountIsAsTheNodeSays() {
        for (int party = 0; party < 2; party++) {
            cluster.awaitHead(party, RecordedBlocks.LAST);
        }
        try (MorphogenClient client = cluster.connect()) {
            assertRight(client);
        }
    }

    /**
     * Publishes a snapshot of an old block, at one party long after the other. Meanwhile, no lookup may fail or return
     * the state of an older block than before.
     */
    @Test
    @Order(3)
    void aNewerSnapshotIsServedWithoutAFailureOrAStepBack() throws Exception {
        buildSnapshot("newer", MIDDLE);
        try (MorphogenClient client = cluster.connect()) {
            Bytes32 old = client.newest().snapshot();
            AtomicBoolean enough = new AtomicBoolean();
            AtomicInteger rounds = new AtomicInteger();
            CompletableFuture<Void> asking = CompletableFuture.runAsync(() -> {
                while (!enough.get()) {
                    assertRight(client);
                    rounds.incrementAndGet();
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            });
            publishAndAwaitEndOfGrace();
            awaitAnother(rounds);
            assertThat(client.newest().snapshot()).isEqualTo(old);
            cluster.publish(1, "newer");
            await().until(() -> !client.newest().snapshot().equals(old));
            awaitAnother(rounds);
            cluster.awaitNoEarlier(0);
            cluster.awaitNoEarlier(1);
            awaitAnother(rounds);
            enough.set(true);
            assertThat(asking).succeedsWithin(Waits.TIMEOUT);
        }
    }

    /** Publishes at party 0, and waits until its leader has decided to keep the old generation past its grace. */
    private void publishAndAwaitEndOfGrace() {
        AtomicBoolean kept = new AtomicBoolean();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("is kept past its grace period. Party 1 serves")) {
                    kept.set(true);
                }
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger(Retirement.class);
        log.start();
        logger.addAppender(log);
        try {
            cluster.publish(0, "newer");
            await("the end of the grace").untilTrue(kept);
        } finally {
            logger.detachAppender(log);
        }
    }

    private static void awaitAnother(AtomicInteger rounds) {
        int before = rounds.get();
        await().until(() -> rounds.get() > before + 1);
    }

    private void buildSnapshot(String name, long number) throws IOException {
        Map<String, BigInteger> state = new LinkedHashMap<>(MainnetGenesis.balances());
        Map<String, Long> counts = new LinkedHashMap<>();
        replay(number, state, counts);
        StringBuilder lines = new StringBuilder("address,balance,nonce\n");
        state.forEach((address, balance) -> lines.append(address)
                .append(',')
                .append(balance)
                .append(',')
                .append(counts.getOrDefault(address, 0L))
                .append('\n'));
        Path csv = Files.writeString(folder.resolve(name + ".csv"), lines, StandardCharsets.UTF_8);
        BlockInfo block = block(number);
        List<TablePlan> tables = List.of(TablePlan.of(MainnetGenesis.TABLE, new Account32(), csv));
        SnapshotPlan plan =
                new SnapshotPlan(block, tables, MasterSeed.of(block), LoadFactor.DEFAULT, OptionalInt.empty());
        for (int party = 0; party < 2; party++) {
            SnapshotBuilder.build(plan, cluster.party(party).snapshots().resolve(name), BuildListener.SILENT);
        }
    }

    private static BlockInfo block(long number) throws IOException {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(RecordedBlocks.open(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode block = JSON.readTree(line);
                if (Long.decode(block.get("number").asText()) == number) {
                    return BlockInfo.parse(
                            number,
                            block.get("hash").asText(),
                            block.get("stateRoot").asText());
                }
            }
        }
        throw new AssertionError("no block " + number);
    }

    private void assertRight(MorphogenClient client) {
        assertThat(balances).hasSizeGreaterThan(100);
        List<Address> touched = balances.keySet().stream().map(Address::parse).toList();
        List<LookupOutcome> lookups = client.lookupAll(MainnetGenesis.TABLE, touched);
        int at = 0;
        for (Map.Entry<String, BigInteger> expected : balances.entrySet()) {
            LookupOutcome lookup = lookups.get(at++);
            assertThat(lookup.asOf().block().number()).isEqualTo(RecordedBlocks.LAST);
            assertThat(lookup).as(expected.getKey()).isInstanceOf(Found.class);
            BasicAccount value = (BasicAccount) ((Found) lookup).value();
            assertThat(value.balance()).as(expected.getKey()).isEqualTo(expected.getValue());
            assertThat(value.nonce()).as(expected.getKey()).isEqualTo(nonces.getOrDefault(expected.getKey(), 0L));
        }
    }
}
