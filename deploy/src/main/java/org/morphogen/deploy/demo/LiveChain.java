package org.morphogen.deploy.demo;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.TokenContract;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.failure.FailureReason;
import org.morphogen.gateway.ethereum.NodeHeaders;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;

/**
 * The demo's chain if it comes from a live Ethereum node. Its blocks contain transfers between genesis accounts and to
 * new accounts.
 */
final class LiveChain implements DemoChain {
    private static final int BLOCKS = 12;
    private static final int TRANSFERS = 4;
    private static final Duration BLOCK_INTERVAL = Duration.ofMillis(250);
    private static final BigInteger RICH = BigInteger.TEN.pow(21);
    private static final BigInteger MILLIETHER = BigInteger.TEN.pow(15);

    /** Addresses that do not exist in the genesis state and receive a payment in every block. */
    private static final List<String> PAYEES = List.of(
            "0x00000000000000000000000000000000000ace01",
            "0x00000000000000000000000000000000000ace02",
            "0x00000000000000000000000000000000000ace03");

    private final Anvil node;
    private final BlockInfo base;
    private final List<String> rich;
    private final Random random = new Random();
    private final Thread maker = Thread.ofPlatform().daemon().name("blocks").unstarted(this::makeBlocks);
    private final NodeHeaders headers;
    private final String creator;
    private volatile @Nullable String token;
    private volatile @Nullable RuntimeException failure;

    /**
     * Starts the Ethereum node; fails with UNAVAILABLE if it does not start.
     *
     * @param program path of the anvil program
     * @param folder folder for the node's files only
     */
    LiveChain(Path program, Path folder, Endpoint listen) {
        this.node = Anvil.start(program, folder, listen);
        try {
            this.base = node.base();
            this.rich = MainnetGenesis.balances().entrySet().stream()
                    .filter(account -> account.getValue().compareTo(RICH) > 0)
                    .map(Map.Entry::getKey)
                    .toList();
            this.creator = rich.getFirst();
            this.headers = new NodeHeaders(node.url(), BLOCK_INTERVAL);
        } catch (IOException | RuntimeException e) {
            node.close();
            throw FailureReason.UNAVAILABLE.because("no live execution client: " + e.getMessage());
        }
    }

    private void makeBlocks() {
        try {
            for (int block = 0; block < BLOCKS; block++) {
                PAYEES.forEach(this::transfer);
                String created = payTokens();
                for (int i = 0; i < TRANSFERS; i++) {
                    transfer(i % 2 == 0 ? anyRichAccount() : newAddress());
                }
                node.call("evm_mine");
                if (token == null) {
                    token = node.call("eth_getTransactionReceipt", created)
                            .get("contractAddress")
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

    /** Sends the transaction that creates the token contract, or later one that pays a payee some tokens. */
    private String payTokens() {
        String contract = token;
        Map<String, String> call = new HashMap<>(Map.of("from", creator, "gas", "0x493e0"));
        if (contract == null) {
            call.put("data", TokenContract.creationCode());
        } else {
            call.put("to", contract);
            call.put("data", TokenContract.transfer(PAYEES.getFirst(), BigInteger.valueOf(1 + random.nextInt(1000))));
        }
        return node.send(call);
    }

    private void transfer(String to) {
        BigInteger wei = MILLIETHER.multiply(BigInteger.valueOf(1 + random.nextInt(1000)));
        node.send(Map.of(
                "from",
                anyRichAccount(),
                "to",
                to,
                "value",
                "0x" + wei.toString(16),
                "gas",
                "0x5208",
                "maxFeePerGas",
                "0x77359400",
                "maxPriorityFeePerGas",
                "0x3b9aca00"));
    }

    private String anyRichAccount() {
        return rich.get(random.nextInt(rich.size()));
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
    public String setting() {
        return "ethereumNode: \"" + node.url() + "\"";
    }

    @Override
    public String description() {
        return "a live execution client, anvil";
    }

    @Override
    public Optional<LiveNode> node() {
        return Optional.of(new LiveNode(node.url().toString(), node.pid()));
    }

    @Override
    public void begin() {
        maker.start();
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
        return Optional.of(node.balance(address, block)).filter(wei -> wei.signum() > 0);
    }

    @Override
    public DemoToken token() {
        String contract = token;
        if (contract == null) {
            throw FailureReason.UNAVAILABLE.because("The execution client has not created the token contract yet.");
        }
        return new DemoToken(contract, PAYEES.getFirst());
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
                    .because("The execution client has stopped making blocks.")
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
