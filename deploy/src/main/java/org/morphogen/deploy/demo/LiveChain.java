package org.morphogen.deploy.demo;

import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.proof.ExecutionClientHeaders;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.TokenContract;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** The demo's chain if it comes from a live execution client. Its blocks pay ether and tokens, also to new accounts. */
final class LiveChain implements DemoChain {
    private static final int BLOCKS = 12;
    private static final int TRANSFERS = 4;
    private static final Duration BLOCK_INTERVAL = Duration.ofMillis(250);
    private static final int WALLET_TOKENS = 1000;
    private static final BigInteger MILLIETHER = BigInteger.TEN.pow(15);

    /** Addresses that do not exist in the genesis state and receive a payment in every block. */
    private static final List<String> PAYEES = List.of(
            "0x00000000000000000000000000000000000ace01",
            "0x00000000000000000000000000000000000ace02",
            "0x00000000000000000000000000000000000ace03");

    private final DemoNode node;
    private final BlockInfo base;
    private final Random random = new Random();
    private final Thread maker = Thread.ofPlatform().daemon().name("blocks").unstarted(this::makeBlocks);
    private final ExecutionClientHeaders headers;
    private volatile @Nullable String token;
    private volatile @Nullable RuntimeException failure;

    /** Takes over the node; fails with UNAVAILABLE if it does not answer. */
    LiveChain(DemoNode node) {
        this.node = node;
        try {
            this.base = node.base();
            this.headers = new ExecutionClientHeaders(URI.create(node.process().url()), BLOCK_INTERVAL);
        } catch (RuntimeException e) {
            node.close();
            throw FailureReason.UNAVAILABLE.because("no live execution client: " + e.getMessage());
        }
    }

    private void makeBlocks() {
        try {
            for (int block = 1; block <= BLOCKS; block++) {
                List<Map<String, Object>> transactions = new ArrayList<>(tokenTransactions(block));
                PAYEES.forEach(payee -> transactions.add(transfer(payee)));
                for (int i = 0; i < TRANSFERS; i++) {
                    transactions.add(transfer(newAddress()));
                }
                node.mine(transactions);
                if (token == null) {
                    token = node.call("eth_getBlockReceipts", Anvil.hex(base.number() + 1))
                            .at("/0/contractAddress")
                            .asText();
                }
                Thread.sleep(BLOCK_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /** Returns the transaction that creates the token contract, or later those that pay some tokens. */
    private List<Map<String, Object>> tokenTransactions(int block) {
        String contract = token;
        if (contract == null) {
            return List.of(Map.of("data", node.tokenCode(), "gas", "0x1e8480"));
        }
        return Stream.concat(
                        Stream.of(tokenTransfer(PAYEES.getFirst(), 1 + random.nextInt(1000))),
                        node.wallet().filter(_ -> block == BLOCKS).stream()
                                .map(wallet -> tokenTransfer(wallet.address(), WALLET_TOKENS)))
                .map(data -> Map.<String, Object>of("to", contract, "data", data, "gas", "0x493e0"))
                .toList();
    }

    private String tokenTransfer(String to, int tokens) {
        return TokenContract.transfer(
                to, BigInteger.TEN.pow(node.tokenDecimals()).multiply(BigInteger.valueOf(tokens)));
    }

    private Map<String, Object> transfer(String to) {
        BigInteger wei = MILLIETHER.multiply(BigInteger.valueOf(1 + random.nextInt(1000)));
        return Map.of("to", to, "value", "0x" + wei.toString(16), "gas", "0x5208");
    }

    private String newAddress() {
        byte[] address = new byte[20];
        random.nextBytes(address);
        return "0x" + HexFormat.of().formatHex(address);
    }

    @Override
    public BlockInfo base() {
        return base;
    }

    @Override
    public long last() {
        return base.number() + BLOCKS;
    }

    @Override
    public long head() {
        return Anvil.quantity(node.call("eth_blockNumber")).longValueExact();
    }

    @Override
    public String setting() {
        // A chain without a wallet stands still after the story.
        return "ethereumNode: \"" + node.process().url() + "\"" + (node.wallet().isEmpty() ? "\nmaxBlockAge: 0" : "");
    }

    @Override
    public String description() {
        return "a live execution client, " + node.name();
    }

    @Override
    public Optional<LiveNode> node() {
        return Optional.of(node.process());
    }

    @Override
    public Optional<DemoWallet> wallet() {
        return node.wallet();
    }

    @Override
    public Optional<Path> genesis() {
        return node.genesis();
    }

    @Override
    public void begin() {
        maker.start();
    }

    @Override
    public Optional<Duration> keepGoing() {
        try {
            maker.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The demo was stopped.");
        }
        return node.keepGoing();
    }

    @Override
    public String watched() {
        return PAYEES.getFirst();
    }

    @Override
    public List<String> changed() {
        return PAYEES.subList(1, PAYEES.size());
    }

    @Override
    public Optional<BigInteger> balance(String address, long block) {
        return Optional.of(Anvil.quantity(node.call("eth_getBalance", address, Anvil.hex(block))))
                .filter(wei -> wei.signum() > 0);
    }

    @Override
    public DemoToken token() {
        String contract = token;
        if (contract == null) {
            throw FailureReason.UNAVAILABLE.because("The execution client has not created the token contract yet.");
        }
        return new DemoToken(contract, PAYEES.getFirst(), node.tokenDecimals());
    }

    @Override
    public Bytes32 word(String contract, Bytes32 slot, long block) {
        return Bytes32.parse(node.call("eth_getStorageAt", contract, slot.toString(), Anvil.hex(block))
                .asText());
    }

    @Override
    public HeaderSource headers() {
        return headers;
    }

    @Override
    public void requireHealthy() {
        RuntimeException failed = failure;
        if (failed != null) {
            throw FailureReason.UNAVAILABLE
                    .because("The execution client has stopped producing blocks: " + failed.getMessage())
                    .causedBy(failed);
        }
    }

    @Override
    public void close() {
        maker.interrupt();
        headers.close();
        node.close();
    }
}
