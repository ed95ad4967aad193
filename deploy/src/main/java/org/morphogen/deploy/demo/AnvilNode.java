package org.morphogen.deploy.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.TokenContract;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;

/** anvil, which needs no build and lets the genesis accounts themselves pay. Its state root is wrong once a slot is cleared. */
final class AnvilNode implements DemoNode {
    private static final BigInteger RICH = BigInteger.TEN.pow(21);

    private final Anvil anvil;
    private final List<String> rich;
    private final Random random = new Random();

    /** Starts it; fails with UNAVAILABLE. */
    AnvilNode(Path program, Path folder, Endpoint listen) {
        try {
            this.rich = MainnetGenesis.balances().entrySet().stream()
                    .filter(account -> account.getValue().compareTo(RICH) > 0)
                    .map(Map.Entry::getKey)
                    .toList();
        } catch (IOException e) {
            throw FailureReason.UNAVAILABLE.because("no live execution client: " + e.getMessage());
        }
        this.anvil = Anvil.start(program, folder, listen, DemoChain.ID);
    }

    @Override
    public String name() {
        return "anvil";
    }

    @Override
    public DemoChain.LiveNode process() {
        return new DemoChain.LiveNode(anvil.url().toString(), anvil.pid());
    }

    @Override
    public BlockInfo base() {
        return anvil.base();
    }

    @Override
    public JsonNode call(String method, Object... parameters) {
        return anvil.call(method, parameters);
    }

    @Override
    public String tokenCode() {
        return TokenContract.creationCode();
    }

    @Override
    public int tokenDecimals() {
        return 0;
    }

    @Override
    public void mine(List<Map<String, Object>> transactions) {
        for (Map<String, Object> transaction : transactions) {
            Map<String, Object> fields = new HashMap<>(transaction);
            fields.put("from", rich.get(transaction.containsKey("data") ? 0 : random.nextInt(rich.size())));
            fields.put("maxFeePerGas", "0x77359400");
            fields.put("maxPriorityFeePerGas", "0x3b9aca00");
            anvil.call("eth_sendTransaction", fields);
        }
        anvil.call("evm_mine");
    }

    @Override
    public Optional<Duration> keepGoing() {
        // People make further blocks themselves.
        return Optional.empty();
    }

    @Override
    public Optional<DemoWallet> wallet() {
        return Optional.empty();
    }

    @Override
    public Optional<Path> genesis() {
        return Optional.empty();
    }

    @Override
    public void close() {
        anvil.close();
    }
}
