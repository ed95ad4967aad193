package org.morphogen.deploy.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.ethereum.TokenContract;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;

/** geth, whose chain the parties can follow whatever a wallet sends. */
final class GethNode implements DemoNode {
    private static final Duration BLOCK_INTERVAL = Duration.ofSeconds(2);
    /** As {@code DemoToken.sol} states them. */
    private static final int TOKEN_DECIMALS = 18;

    private static final BigInteger WALLET_WEI = BigInteger.TEN.pow(20);
    /** The table "accounts" holds balances below 2^96, and geth wants the highest fee covered. */
    private static final BigInteger SENDER_WEI = BigInteger.TWO.pow(95);

    private final DemoWallet wallet = DemoWallet.create();
    private final Path genesis;
    private final Path program;
    private final Path folder;
    private final Endpoint listen;
    private volatile Geth geth;
    private boolean closed;

    /** Starts it; fails with UNAVAILABLE. */
    GethNode(Path program, Path folder, Endpoint listen) {
        this.program = program;
        this.folder = folder;
        this.listen = listen;
        try {
            GethGenesis first = new GethGenesis(Instant.now())
                    .chainId(DemoChain.ID)
                    .account(wallet.address(), WALLET_WEI)
                    .account(Geth.SENDER, SENDER_WEI);
            MainnetGenesis.balances().forEach(first::account);
            this.genesis = Geth.init(program, folder, first);
            this.geth = Geth.start(program, folder, listen);
        } catch (IOException e) {
            throw failedStart(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The demo was stopped.");
        }
    }

    private static MorphogenException failedStart(IOException cause) {
        return FailureReason.UNAVAILABLE
                .because("geth failed to start: " + cause.getMessage())
                .causedBy(cause);
    }

    @Override
    public String name() {
        return "geth";
    }

    @Override
    public DemoChain.LiveNode process() {
        return new DemoChain.LiveNode(geth.url().toString(), geth.pid());
    }

    @Override
    public BlockInfo base() {
        JsonNode block = geth.call("eth_getBlockByNumber", "0x0", false);
        return BlockInfo.parse(
                0, block.path("hash").asText(), block.path("stateRoot").asText());
    }

    @Override
    public JsonNode call(String method, Object... parameters) {
        return geth.call(method, parameters);
    }

    @Override
    public String tokenCode() {
        return TokenContract.erc20CreationCode();
    }

    @Override
    public int tokenDecimals() {
        return TOKEN_DECIMALS;
    }

    @Override
    public void mine(List<Map<String, Object>> transactions) {
        var _ = geth.mine(transactions);
    }

    /**
     * Restarts geth with a block period. Without one, it mines empty blocks without a pause for as long as it has a
     * transaction that it cannot include, such as one below the base fee.
     */
    @Override
    public synchronized Optional<Duration> keepGoing() {
        if (closed) {
            throw FailureReason.UNAVAILABLE.because("The demo was stopped.");
        }
        geth.close();
        try {
            geth = Geth.start(program, folder, listen, "--dev.period=" + BLOCK_INTERVAL.toSeconds());
        } catch (IOException e) {
            throw failedStart(e);
        }
        return Optional.of(BLOCK_INTERVAL);
    }

    @Override
    public Optional<DemoWallet> wallet() {
        return Optional.of(wallet);
    }

    @Override
    public Optional<Path> genesis() {
        return Optional.of(genesis);
    }

    @Override
    public synchronized void close() {
        closed = true;
        geth.close();
    }
}
