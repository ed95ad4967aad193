package org.morphogen.deploy.cluster;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ExecutionClientHeaders;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.BasicAccount;
import org.morphogen.trie.AccountLeaf;

/**
 * Makes blocks, and looks accounts up all the time: one client stays connected, another one connects anew for each
 * account. Answers come with proofs, which the clients check, and are compared with what the execution client says.
 * Whatever fails is noted and stops nothing.
 */
final class SteadyLookups implements AutoCloseable {
    private static final Duration BLOCK_TIME = Duration.ofMillis(1500);
    private static final Duration BETWEEN_CLIENTS = Duration.ofSeconds(1);
    private static final int LOOKS = 3;

    /**
     * On a slow machine, blocks wait for parties that are further behind than this. The parties answer for 128 blocks: at
     * Ethereum's pace 13 minutes, here one and a half.
     */
    private static final long MAX_BEHIND = 32;

    private final UnevenParties parties;
    private final Anvil chain;
    private final ExecutionClientHeaders headers;
    private final LiveTraffic traffic;
    private final List<String> accounts;
    private final long seed;
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private final AtomicInteger waits = new AtomicInteger();
    private volatile List<String> changed;
    private volatile String event = "start";
    private volatile boolean mining = true;
    private volatile boolean asking = true;
    private Slowest slowest = new Slowest(0, "");

    private record Slowest(long millis, String event) {}

    SteadyLookups(UnevenParties parties, LiveTraffic traffic, List<String> accounts, long seed) {
        this.parties = parties;
        this.chain = parties.chain();
        this.headers = new ExecutionClientHeaders(chain.url(), Duration.ofSeconds(10));
        this.traffic = traffic;
        this.accounts = List.copyOf(accounts);
        this.changed = this.accounts;
        this.seed = seed;
    }

    /** Connects a client, and begins. */
    void start() {
        MorphogenClient client = parties.connect(headers);
        threads.add(Thread.ofPlatform().name("blocks").start(() -> mine(client)));
        threads.add(Thread.ofPlatform().name("lookups").start(() -> ask(client, new Random(seed + 1))));
        threads.add(Thread.ofPlatform().name("new-clients").start(() -> askAnew(new Random(seed + 2))));
    }

    /** Names what happens from now on, for the notes of failures. */
    void during(String event) {
        this.event = event;
    }

    private void mine(MorphogenClient client) {
        while (mining) {
            attempt("a block", () -> {
                if (chain.head().number() - client.newest().block().number() > MAX_BEHIND) {
                    waits.incrementAndGet();
                } else {
                    changed = List.copyOf(traffic.touched(traffic.mine().block()));
                }
            });
            LockSupport.parkNanos(BLOCK_TIME.toNanos());
        }
    }

    private void ask(MorphogenClient client, Random random) {
        try (client) {
            while (asking) {
                attempt("a lookup", () -> lookUp(client, random));
            }
        }
    }

    private void askAnew(Random random) {
        while (asking) {
            attempt("a new client", () -> {
                try (MorphogenClient client = parties.connect(headers)) {
                    lookUp(client, random);
                }
            });
            LockSupport.parkNanos(BETWEEN_CLIENTS.toNanos());
        }
    }

    private void lookUp(MorphogenClient client, Random random) {
        List<String> among = random.nextBoolean() ? changed : accounts;
        String address = among.get(random.nextInt(among.size()));
        long beganNanos = System.nanoTime();
        ProvenAccount found = client.account(Address.parse(address));
        note(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
        long block = found.asOf().block().number();
        BasicAccount answer = new BasicAccount(
                found.balance(), found.nonce(), !found.codeHash().equals(AccountLeaf.NO_CODE));
        NodeAccounts node = new NodeAccounts(chain, block);
        BasicAccount right = node.account(address);
        // While anvil makes a block, it reports that block's state as the newest one's.
        for (int i = 0; i < LOOKS && !answer.equals(right); i++) {
            LockSupport.parkNanos(BLOCK_TIME.toNanos());
            right = node.account(address);
        }
        if (!answer.equals(right)) {
            throw new AssertionError("WRONG: %s at block %d is %s, not %s".formatted(address, block, right, answer));
        }
    }

    private synchronized void note(long millis) {
        lookups.incrementAndGet();
        if (millis > slowest.millis()) {
            slowest = new Slowest(millis, event);
        }
    }

    private void attempt(String what, Runnable step) {
        String during = event;
        long beganNanos = System.nanoTime();
        try {
            step.run();
        } catch (RuntimeException | AssertionError e) {
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
            String why = e instanceof MorphogenException known ? known.reason() + " " + known.explain() : e.toString();
            String line = "%s, %s: %s failed after %d ms: %s"
                    .formatted(
                            LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS),
                            during,
                            what,
                            millis,
                            why);
            System.out.println("FAILED " + line);
            failures.add(line);
        }
    }

    /** Makes no more blocks. */
    void stopBlocks() throws InterruptedException {
        mining = false;
        threads.getFirst().join();
    }

    /** Returns everything that has failed, in the order in which it did. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    synchronized String summary() {
        return "%d blocks (%d times they waited for a party), %d lookups, the slowest in %d ms (%s), %d failures"
                .formatted(
                        chain.head().number(),
                        waits.get(),
                        lookups.get(),
                        slowest.millis(),
                        slowest.event(),
                        failures.size());
    }

    @Override
    public void close() {
        mining = false;
        asking = false;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        headers.close();
    }
}
