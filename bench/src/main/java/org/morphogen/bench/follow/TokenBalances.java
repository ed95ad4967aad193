package org.morphogen.bench.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.gateway.Gateway;
import org.morphogen.gateway.GatewaySettings;
import org.morphogen.gateway.Helios;
import org.morphogen.gateway.ethereum.EthereumNodeClient;
import org.morphogen.transport.Endpoint;

/**
 * Reads a token's balance as a wallet does: the light client Helios runs the contract, and gets its proofs from both parties.
 * A second Helios gets the same proofs from the gateway's memory, as from an Ethereum node that answers at once. Not
 * thread-safe.
 */
public final class TokenBalances implements AutoCloseable {
    private static final String BALANCE_OF = "0x70a08231";
    private static final int WORD_DIGITS = 64;
    private static final int CHANGED_ACCOUNTS = 100;
    private static final int CHANGED_SLOTS = 200;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final GeneratedChain chain;
    private final SimulatedEthereumNode ethereum;
    private final ConsensusProcess consensus;
    private final MorphogenClient client;
    private final Gateway gateway;
    private final EthereumNodeClient wallet;
    private final Helios atNode;
    private final int token;

    /**
     * How long one balance took, in nanoseconds.
     *
     * @param parties read from both parties
     * @param disturbed the same while another program sends bad requests
     * @param node read from a node that has the proofs
     */
    public record Times(long parties, long disturbed, long node) {}

    private interface Call {
        JsonNode run(ArrayNode parameters) throws InterruptedException;
    }

    TokenBalances(GeneratedChain chain, SimulatedEthereumNode ethereum, ClientSettings parties, Path folder)
            throws IOException {
        this.chain = chain;
        this.ethereum = ethereum;
        this.token = chain.anyContract();
        this.consensus = new ConsensusProcess(ethereum.url());
        this.client = MorphogenClient.connect(parties);
        this.gateway = Gateway.start(
                client,
                new GatewaySettings(
                        Endpoint.parse("127.0.0.1:0"),
                        1,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(consensus.settings()),
                        folder,
                        GatewaySettings.PACE,
                        Duration.ZERO));
        this.wallet = new EthereumNodeClient(gateway.url());
        this.atNode = Helios.start(consensus.settings(), 1, folder.resolve("helios"), gateway.url());
    }

    /** Adds two blocks, and reads a balance at each. Fails if it is wrong. */
    public Times atNextBlocks() throws IOException, InterruptedException {
        long disturbed;
        try (BadRequests _ = new BadRequests(gateway.url())) {
            disturbed = fromParties(nextHolder());
        }
        GeneratedChain.Slot holder = nextHolder();
        long parties = fromParties(holder);
        return new Times(parties, disturbed, untilNewest(holder, parameters -> atNode.call("eth_call", parameters)));
    }

    private GeneratedChain.Slot nextHolder() {
        ethereum.publish(chain.next(CHANGED_ACCOUNTS, CHANGED_SLOTS));
        return chain.anySlot(token);
    }

    private long fromParties(GeneratedChain.Slot holder) throws InterruptedException {
        return untilNewest(holder, parameters -> wallet.call("eth_call", parameters.get(0), parameters.get(1)));
    }

    /**
     * Asks until the answer is of the newest block, which light clients hear of within 12 seconds. Returns how long that answer
     * took: nothing of its block was known before.
     */
    private long untilNewest(GeneratedChain.Slot holder, Call call) throws InterruptedException {
        String number = Integer.toHexString(holder.number());
        ArrayNode parameters = JsonNodeFactory.instance.arrayNode();
        parameters
                .addObject()
                .put("to", GeneratedState.address(holder.contract()).toString())
                .put("data", BALANCE_OF + "0".repeat(WORD_DIGITS - number.length()) + number);
        parameters.add("latest");
        long first = System.nanoTime();
        while (System.nanoTime() - first < PATIENCE.toNanos()) {
            long begin = System.nanoTime();
            Optional<String> answer = answer(call, parameters);
            long nanos = System.nanoTime() - begin;
            if (answer.isPresent()
                    && word(answer.get(), 1).longValueExact() == chain.head().number()) {
                if (!word(answer.get(), 0)
                        .equals(new BigInteger(1, chain.word(holder).bytes()))) {
                    throw new IllegalStateException("a token's balance is not what the chain has");
                }
                return nanos;
            }
            Thread.sleep(Duration.ofMillis(20));
        }
        throw new IllegalStateException("Helios does not hear of the newest block");
    }

    private static Optional<String> answer(Call call, ArrayNode parameters) throws InterruptedException {
        try {
            return Optional.of(call.run(parameters).asText());
        } catch (RuntimeException e) {
            // Helios has no block yet. If that does not change, the caller says so.
            return Optional.empty();
        }
    }

    private static BigInteger word(String answer, int index) {
        int begin = 2 + index * WORD_DIGITS;
        return new BigInteger(answer.substring(begin, begin + WORD_DIGITS), 16);
    }

    @Override
    public void close() {
        atNode.close();
        wallet.close();
        gateway.close();
        client.close();
        consensus.close();
    }
}
