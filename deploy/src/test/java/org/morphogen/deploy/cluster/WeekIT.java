package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.deploy.ethereum.GenesisFileWriter;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.fixture.Seeds;
import org.morphogen.protocol.v1.PartyStatus;

/**
 * A week in an hour: nodes die, hang, come and are drained, disks fill, ZooKeeper and coordinators are killed, every process is
 * restarted, and generations renew themselves, while blocks come and clients ask. No lookup may fail or be wrong, and at the end
 * both parties hold the same. A seed decides what happens when and to whom.
 */
@Tag("soak")
@Timeout(value = 5, unit = TimeUnit.HOURS)
class WeekIT {
    private static final long SEED = Seeds.seed();
    private static final int MINUTES = Integer.getInteger("morphogen.minutes", 10);
    private static final int RENEW_BLOCKS = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final String FOR_COORDINATORS = """
            healAfter: 15s
            retiredGenerationGrace: 5s
            compareEvery: 10s
            """;
    private static final String FOR_NODES = "deltaLog: 1MiB\n";

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);
    private final Map<Misfortunes.Kind, Integer> happened = new EnumMap<>(Misfortunes.Kind.class);

    @BeforeAll
    static void requireEthereumNode() {
        assumeTrue(
                NpmPrograms.isInstalled() || "true".equals(System.getenv("CI")),
                "not installed, or not for this machine: npm ci --prefix deploy/src/test/javascript");
    }

    @Test
    void noLookupFailsInAWeek() throws Exception {
        say("seed " + SEED + ", " + MINUTES + " minutes");
        try (UnevenParties parties = UnevenParties.start(folder, FOR_COORDINATORS, FOR_NODES)) {
            parties.publish(plan(parties));
            LiveTraffic traffic = new LiveTraffic(parties.chain(), new Random(SEED), MainnetGenesis.balances());
            List<String> accounts = List.copyOf(MainnetGenesis.balances().keySet());
            try (SteadyLookups lookups = new SteadyLookups(parties, traffic, accounts, SEED)) {
                lookups.start();
                live(parties, lookups);
                lookups.during("the end");
                lookups.stopBlocks();
                parties.publishNewest();
                assertSame(parties);
                say(happened + ", " + lookups.summary());
                assertThat(lookups.failures()).as("seed %d", SEED).isEmpty();
            }
        }
    }

    private SnapshotPlan plan(UnevenParties parties) throws IOException {
        Path genesis = folder.resolve("genesis.json");
        GenesisFileWriter.write(genesis);
        SnapshotPlan plan = MainnetGenesis.statePlan(parties.chain().base(), genesis, RunningCluster.CHUNK_ROWS);
        return new SnapshotPlan(
                plan.block(), plan.state(), plan.tables(), plan.seed(), plan.load(), plan.chunkRows(), RENEW_BLOCKS);
    }

    /** Lets everything happen in some order, again and again, until the time is over; each kind at least once. */
    private void live(UnevenParties parties, SteadyLookups lookups) throws Exception {
        Misfortunes misfortunes = new Misfortunes(parties, new Random(random.nextLong()));
        Deque<Misfortunes.Kind> next = new ArrayDeque<>();
        long beganNanos = System.nanoTime();
        misfortunes.awaitWhole();
        while (happened.size() < Misfortunes.Kind.values().length
                || System.nanoTime() - beganNanos < TimeUnit.MINUTES.toNanos(MINUTES)) {
            if (next.isEmpty()) {
                List<Misfortunes.Kind> all = Arrays.asList(Misfortunes.Kind.values());
                Collections.shuffle(all, random);
                next.addAll(all);
            }
            Misfortunes.Kind kind = next.remove();
            lookups.during(kind.name());
            say(kind + " begins");
            long startNanos = System.nanoTime();
            String subject = misfortunes.happen(kind);
            happened.merge(kind, 1, Integer::sum);
            say("%s: %s, over after %d s; generation %d, block %d"
                    .formatted(
                            kind,
                            subject,
                            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                            parties.status(0).getView().getServing().getGeneration(),
                            parties.chain().head().number()));
        }
    }

    /** Waits until both parties are at the newest block with the same snapshot, and compares their chunks. */
    private static void assertSame(UnevenParties parties) {
        long head = parties.chain().head().number();
        await("the same at both parties").atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            for (int party = 0; party < 2; party++) {
                PartyStatus status = parties.status(party);
                assertThat(status.getView().getServing().getHead().getBlockNumber())
                        .isEqualTo(head);
                assertThat(status.hasStaged()).isFalse();
            }
            JsonNode one = parties.admin(0, "digests").get("allChunks");
            assertThat(one).isNotNull().isEqualTo(parties.admin(1, "digests").get("allChunks"));
        });
    }

    private static void say(String line) {
        System.out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }
}
