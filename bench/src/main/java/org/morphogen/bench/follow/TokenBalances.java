package org.morphogen.bench.follow;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.gateway.Gateway;
import org.morphogen.gateway.GatewaySettings;
import org.morphogen.gateway.ethereum.EthereumNodeClient;
import org.morphogen.transport.Endpoint;

/** Reads a token's balance as a wallet does: the gateway runs the contract on state from both parties. Not thread-safe. */
public final class TokenBalances implements AutoCloseable {
    private static final String BALANCE_OF = "0x70a08231";
    private static final int WORD_DIGITS = 64;
    private static final int CHANGED_ACCOUNTS = 100;
    private static final int CHANGED_SLOTS = 200;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final GeneratedChain chain;
    private final SimulatedEthereumNode ethereum;
    private final Gateway gateway;
    private final EthereumNodeClient wallet;
    private final int token;

    /**
     * How long one balance took, in nanoseconds.
     *
     * @param parties read from both parties
     * @param disturbed the same while another program sends bad requests
     * @param again the same call at the same block, which needs no lookup
     */
    public record Times(long parties, long disturbed, long again) {}

    TokenBalances(GeneratedChain chain, SimulatedEthereumNode ethereum, ClientSettings parties, Path folder)
            throws InterruptedException {
        this.chain = chain;
        this.ethereum = ethereum;
        this.token = chain.anyContract();
        this.gateway = Gateway.start(
                () -> MorphogenClient.connect(parties),
                GatewaySettings.forTestChain(
                        Endpoint.parse("127.0.0.1:0"),
                        1,
                        GatewaySettings.Peers.NONE,
                        ClusterPlan.ownLauncher(),
                        folder));
        this.wallet = new EthereumNodeClient(gateway.url());
    }

    /** Adds two blocks, and reads a balance at each. Fails if it is wrong. */
    public Times atNextBlocks() throws IOException, InterruptedException {
        long disturbed;
        try (BadRequests _ = new BadRequests(gateway.url())) {
            disturbed = timed(nextHolder());
        }
        GeneratedChain.Slot holder = nextHolder();
        return new Times(timed(holder), disturbed, timed(holder));
    }

    /** Adds a block, and waits until it is the gateway's latest. */
    private GeneratedChain.Slot nextHolder() throws InterruptedException {
        ethereum.publish(chain.next(CHANGED_ACCOUNTS, CHANGED_SLOTS));
        long begin = System.nanoTime();
        while (Long.decode(wallet.call("eth_blockNumber").asText())
                != chain.head().number()) {
            if (System.nanoTime() - begin > PATIENCE.toNanos()) {
                throw new IllegalStateException("the gateway does not hear of the newest block");
            }
            Thread.sleep(PAUSE);
        }
        return chain.anySlot(token);
    }

    private long timed(GeneratedChain.Slot holder) {
        String number = Integer.toHexString(holder.number());
        Map<String, String> call = Map.of(
                "to",
                GeneratedState.address(holder.contract()).toString(),
                "data",
                BALANCE_OF + "0".repeat(WORD_DIGITS - number.length()) + number);
        long begin = System.nanoTime();
        String answer = wallet.call("eth_call", call, "latest").asText();
        long nanos = System.nanoTime() - begin;
        if (word(answer, 1).longValueExact() != chain.head().number()
                || !word(answer, 0).equals(new BigInteger(1, chain.word(holder).bytes()))) {
            throw new IllegalStateException("a token's balance is not what the chain has");
        }
        return nanos;
    }

    private static BigInteger word(String answer, int index) {
        int begin = 2 + index * WORD_DIGITS;
        return new BigInteger(answer.substring(begin, begin + WORD_DIGITS), 16);
    }

    @Override
    public void close() {
        wallet.close();
        gateway.close();
    }
}
