package org.morphogen.deploy.ethereum;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * The first block of a chain for {@link Geth}: geth's own for development, with the system contracts, and further accounts.
 * Not thread-safe.
 */
public final class GethGenesis {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The year 2100. */
    private static final long TIME = 4_102_444_800L;

    private final long time;
    private final ObjectNode config = JSON.createObjectNode();
    private final ObjectNode accounts = JSON.createObjectNode();

    /** Creates a genesis in the far future. geth dates each block one second after the one before, so forks come at known blocks. */
    public GethGenesis() {
        this(Instant.ofEpochSecond(TIME));
    }

    /** Creates a genesis under Osaka's rules, in which {@link Geth#SENDER} is rich. */
    public GethGenesis(Instant time) {
        this.time = time.getEpochSecond();
        account(Geth.SENDER, BigInteger.TWO.pow(200));
    }

    /** Schedules a fork, such as "amsterdam", for a block. */
    public GethGenesis fork(String name, long block) {
        config.put(name + "Time", time + block);
        return this;
    }

    /** Has the headers commit to the binary tree from the start. That needs Amsterdam, and balances below 2^128. */
    public GethGenesis binaryTree() {
        config.put("amsterdamTime", 0).put("binaryTrieTime", 0);
        return account(Geth.SENDER, BigInteger.TWO.pow(120));
    }

    public GethGenesis chainId(long id) {
        config.put("chainId", id);
        return this;
    }

    /** Adds accounts as a genesis file's {@code alloc} lists them. */
    public GethGenesis accounts(ObjectNode alloc) {
        accounts.setAll(alloc);
        return this;
    }

    public GethGenesis account(String address, BigInteger wei) {
        accounts.putObject(address).put("balance", wei.toString());
        return this;
    }

    /** Adds a contract with a little ether, whose first slots each hold 1. */
    public GethGenesis contract(String address, String code, int slots) {
        ObjectNode storage = accounts.putObject(address)
                .put("balance", "1000000")
                .put("nonce", "0x1")
                .put("code", code)
                .putObject("storage");
        for (int slot = 0; slot < slots; slot++) {
            storage.put("0x%064x".formatted(slot), "0x%064x".formatted(1));
        }
        return this;
    }

    /** Writes the genesis, given what {@code geth --dev dumpgenesis} prints. */
    void write(Path development, Path file) throws IOException {
        ObjectNode genesis = (ObjectNode) JSON.readTree(development.toFile());
        genesis.put("timestamp", Anvil.hex(time)).put("gasLimit", Anvil.hex(Geth.GAS_LIMIT));
        genesis.withObjectProperty("config")
                .remove(List.of("amsterdamTime", "bogotaTime"))
                .setAll(config);
        genesis.withObjectProperty("alloc").setAll(accounts);
        JSON.writeValue(file.toFile(), genesis);
    }
}
