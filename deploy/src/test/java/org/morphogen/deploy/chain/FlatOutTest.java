package org.morphogen.deploy.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Absent;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.client.lookup.Unreadable;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.PartyParts;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.row.BasicAccount;
import org.morphogen.row.RowValue;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;

/**
 * Clients look accounts up without a pause at two complete parties: old accounts, new ones and some that never existed.
 * Meanwhile, ten blocks per second change 1500 accounts each. All answers must arrive and be right.
 */
class FlatOutTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261202);
    private static final int ACCOUNTS = 20_000;
    private static final GeneratedChain.Plan BLOCK = new GeneratedChain.Plan(1350, 75, 75);
    private static final int BLOCK_MILLIS = 100;
    /** Limits how far the parties may fall behind: new blocks wait for them. */
    private static final int MAX_BLOCKS_BEHIND = 100;

    private static final int CLIENTS = 3;
    private static final int NODES = 2;
    private static final int MAX_KEYS = 24;
    private static final int MAX_BLOCKS_BACK = 12;

    @TempDir
    private Path folder;

    private final GeneratedChain chain = new GeneratedChain(SEED, ACCOUNTS);
    private final AtomicBoolean over = new AtomicBoolean();
    private final Map<String, AtomicLong> outcomes = new ConcurrentHashMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private LocalCluster cluster;

    @BeforeEach
    void start() throws Exception {
        GeneratedChainServer ethereum = new GeneratedChainServer(chain);
        opened.add(ethereum);
        cluster =
                new LocalCluster(new ClusterPlan(Path.of("..", "morphogen"), folder, NODES, 1, new ByteSize(64 << 20)));
        opened.add(cluster);
        for (int number = 0; number < 2; number++) {
            PartyParts parts = new PartyParts(cluster.party(number), ethereum.url());
            opened.add(parts);
            parts.startZooKeeper();
            parts.startCoordinator();
            for (int node = 0; node < NODES; node++) {
                parts.startNode(node);
            }
            Progress.publish(cluster.party(number), chain, NODES);
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    @Test
    @Tag("slow")
    void someSeconds() throws Exception {
        run(15);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void manyMinutes() throws Exception {
        run(Integer.getInteger("morphogen.blocks", 3000));
    }

    private void run(int blocks) throws Exception {
        long begunNanos = System.nanoTime();
        try (MorphogenClient client =
                        MorphogenClient.connect(SettingsFile.load(cluster.clientSettings(), ClientSettings.class)
                                .withMaxAge(Duration.ZERO));
                ExecutorService threads =
                        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                SplittableRandom random = new SplittableRandom(SEED + 1 + i);
                running.add(threads.submit(() -> ask(client, random)));
            }
            try {
                for (int block = 0; block < blocks && running.stream().noneMatch(Future::isDone); block++) {
                    Thread.sleep(BLOCK_MILLIS);
                    awaitRoom(client);
                    chain.append(BLOCK);
                }
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
                List<PartyStatus> parties = List.of(head(0), head(1));
                long untilHead = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
                over.set(true);
                for (Future<?> each : running) {
                    each.get();
                }
                System.out.printf(
                        "flat out: %d blocks in %d ms, all applied after %d ms, %s%n",
                        blocks, millis, untilHead, new TreeMap<>(outcomes));
                Progress.assertSameChunks(parties.get(0), parties.get(1), "seed " + SEED);
            } finally {
                over.set(true);
            }
        }
        assertThat(outcomes).as("seed %d", SEED).containsKeys("right", "right, of an older block", "right, absent");
    }

    private PartyStatus head(int party) {
        return Progress.awaitHead(cluster.party(party), chain.last(), "seed " + SEED);
    }

    private void awaitRoom(MorphogenClient client) throws InterruptedException {
        while (chain.last().info().number() - client.newest().block().number() > MAX_BLOCKS_BEHIND) {
            count("waits for parties", 1);
            Thread.sleep(BLOCK_MILLIS);
        }
    }

    private void ask(MorphogenClient client, SplittableRandom random) {
        while (!over.get()) {
            long newest = client.newest().block().number();
            List<String> texts = chain.some(random, 1 + random.nextInt(MAX_KEYS), newest);
            List<Address> addresses = texts.stream().map(Address::parse).toList();
            boolean older = random.nextInt(4) == 0;
            List<LookupOutcome> answers;
            if (older) {
                long chosen = Math.max(chain.base().info().number(), newest - random.nextInt(MAX_BLOCKS_BACK));
                answers = client.atBlock(chosen).lookupAll(Progress.TABLE, addresses);
                assertThat(answers).allMatch(answer -> answer.asOf().block().number() == chosen);
            } else {
                answers = client.lookupAll(Progress.TABLE, addresses);
            }
            for (int i = 0; i < texts.size(); i++) {
                assertRight(texts.get(i), answers.get(i));
            }
            count(older ? "right, of an older block" : "right", texts.size());
            count("queries", 1);
        }
    }

    private void assertRight(String address, LookupOutcome answer) {
        GeneratedChain.Block block = chain.block(
                        "0x" + Long.toHexString(answer.asOf().block().number()))
                .orElseThrow();
        assertThat(answer.asOf().block()).isEqualTo(block.info());
        Optional<BasicAccount> right = chain.at(address, block.info().number());
        Optional<RowValue> found = switch (answer) {
            case Found there -> Optional.of(there.value());
            case Absent _ -> Optional.empty();
            case Unreadable _ -> throw new AssertionError("the answers are spoilt");
        };
        assertThat(found)
                .as("%s after block %d, seed %d", address, block.info().number(), SEED)
                .isEqualTo(right);
        if (right.isEmpty()) {
            count("right, absent", 1);
        }
    }

    private void count(String outcome, long times) {
        outcomes.computeIfAbsent(outcome, _ -> new AtomicLong()).addAndGet(times);
    }
}
