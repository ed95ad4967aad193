package org.morphogen.bench.endurance;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.bench.follow.ExpectedValues;
import org.morphogen.bench.follow.PreparedChain;
import org.morphogen.bench.wallet.Ask;
import org.morphogen.bench.wallet.WalletConnection;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.transport.Endpoint;

/** A gateway on its defaults, and an open wallet that polls it and now and then reads a balance that has just changed. */
final class FollowingWallet implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int BLOCKS_PER_NEW_ACCOUNT = 200;

    private final ChildProcess process;
    private final WalletConnection connection;
    private final PreparedChain chain;
    private final Findings findings;
    private final PeriodicTask polls;
    private volatile long block = PreparedChain.FIRST_BLOCK;
    private volatile boolean closed;
    private long nextNewAccount;

    FollowingWallet(Path launcher, LocalCluster cluster, Path folder, PreparedChain chain, Findings findings)
            throws InterruptedException {
        this.chain = chain;
        this.findings = findings;
        Endpoint listen = cluster.freeEndpoint();
        process = ChildProcess.start(
                launcher,
                "gateway",
                Path.of(folder + ".log"),
                List.of("gateway", "--config=" + cluster.clientSettings(), "--listen=" + listen, "--folder=" + folder));
        connection = new WalletConnection(URI.create("http://" + listen + "/"));
        Waiting.until("the gateway's start", () -> {
            process.requireAlive();
            return ask(blockNumber()).isEmpty();
        });
        polls = PeriodicTask.start("wallet", MonotonicClock.SYSTEM, POLL, this::poll);
    }

    ChildProcess process() {
        return process;
    }

    /** Returns the newest block that the wallet has seen. */
    long block() {
        return block;
    }

    private void poll() {
        ask(blockNumber()).ifPresent(this::failed);
        // No block changes the account that the snapshot's block names, so change lists can carry its balance.
        checkBalance(chain.expected(PreparedChain.FIRST_BLOCK), "latest");
        if (block >= nextNewAccount) {
            nextNewAccount = block + BLOCKS_PER_NEW_ACCOUNT;
            checkBalance(chain.expected(block), "0x" + Long.toHexString(block));
        }
    }

    private Ask blockNumber() {
        return new Ask("eth_blockNumber", List.of(), result -> {
            block = Long.decode(result);
            return block <= chain.head();
        });
    }

    private void checkBalance(ExpectedValues expected, String at) {
        String balance = "0x" + expected.balance().toString(16);
        ask(new Ask("eth_getBalance", List.of(expected.address().toString(), at), balance::equals))
                .ifPresentOrElse(this::failed, findings::countRightRead);
    }

    private Optional<String> ask(Ask ask) {
        return connection.ask(List.of(ask), false, TIMEOUT).join();
    }

    private void failed(String problem) {
        if (!closed) {
            findings.fault("a wallet's read failed", problem);
        }
    }

    @Override
    public void close() {
        closed = true;
        connection.close();
        polls.close();
        process.stop();
    }
}
