package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.transport.Endpoint;

/** A geth whose every block pays one account, and that account's balance in each block that it has ever had. Thread-safe. */
final class PaymentChain {
    static final String PAYEE = HardTransactions.address(0xa11ce);

    final Path genesis;
    private final Path folder;
    private final Endpoint listen;
    private final Map<String, Long> balances = new HashMap<>();
    private Geth geth;
    private long payments;
    private volatile long head = -1;

    /** Starts geth, which ends with the {@link ClosedNetwork}. */
    PaymentChain(Path folder, Endpoint listen) throws IOException, InterruptedException {
        this.folder = folder;
        this.listen = listen;
        genesis = Geth.init(GethParties.program(), folder, GethParties.withManyAccounts(new GethGenesis()));
        geth = start();
    }

    private Geth start() throws IOException {
        return Geth.start(GethParties.program(), folder, listen, "--gcmode=archive");
    }

    synchronized void pay() {
        geth.mine(List.of(Map.of("to", PAYEE, "value", Anvil.hex(++payments), "gas", Anvil.hex(300_000))));
        noteBlocks();
    }

    private void noteBlocks() {
        for (long next = head + 1, newest = geth.head(); next <= newest; next++) {
            String block = Anvil.hex(next);
            balances.put(
                    geth.call("eth_getBlockByNumber", block, false).get("hash").asText(),
                    Long.decode(geth.call("eth_getBalance", PAYEE, block).asText()));
            head = next;
        }
    }

    /** Replaces the last blocks. geth mines on another parent only after a restart. */
    synchronized void reorg(int depth) throws IOException {
        noteBlocks();
        geth.call("debug_setHead", Anvil.hex(head - depth));
        geth.call("debug_clearTxpool");
        geth.close();
        Files.deleteIfExists(Geth.data(folder).resolve("geth/transactions.rlp"));
        geth = start();
        head = geth.head();
        for (int block = 0; block <= depth; block++) {
            pay();
        }
    }

    long head() {
        return head;
    }

    synchronized Map<String, Long> balancesByBlockHash() {
        noteBlocks();
        return Map.copyOf(balances);
    }
}
