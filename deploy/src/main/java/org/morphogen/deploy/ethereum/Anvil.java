package org.morphogen.deploy.ethereum;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.ethereum.EthereumNodeClient;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;

/**
 * A running process of anvil, Foundry's Ethereum node, that starts from mainnet's genesis state. It makes a block only
 * on request and accepts transactions from any account without a signature. It ends with this JVM, even after a crash.
 * Thread-safe.
 */
public final class Anvil implements AutoCloseable {
    private static final Duration START_TIME = Duration.ofMinutes(3);
    private static final int END_SECONDS = 10;
    private static final int POLL_MILLIS = 20;
    private static final int HEX = 16;

    /**
     * Shell script that runs anvil until anvil or this JVM, whose process id is {@code $1}, ends. Needed because anvil
     * does not notice that the JVM that started it is gone.
     */
    private static final String GUARD = """
            owner=$1
            shift
            "$@" &
            node=$!
            trap 'kill $node 2>/dev/null; wait $node; exit 0' TERM INT HUP
            while kill -0 $owner 2>/dev/null && kill -0 $node 2>/dev/null; do
                sleep 1 &
                wait $!
            done
            kill $node 2>/dev/null
            wait $node
            """;

    private final Process guard;
    private final URI url;
    private final EthereumNodeClient calls;

    private Anvil(Process guard, URI url) {
        this.guard = guard;
        this.url = url;
        this.calls = new EthereumNodeClient(url);
    }

    /**
     * Starts anvil and waits until it has made block 1, whose state is that of mainnet's block 0. Fails with
     * UNAVAILABLE if anvil does not start.
     *
     * @param program path of the anvil program
     * @param folder folder for anvil's files only
     * @param listen loopback endpoint for JSON-RPC
     */
    public static Anvil start(Path program, Path folder, Endpoint listen) {
        Path log = folder.resolve("anvil.log");
        Anvil anvil;
        try {
            Files.createDirectories(folder);
            Path genesis = folder.resolve("genesis.json");
            GenesisFileWriter.write(genesis);
            Process guard = new ProcessBuilder(command(program, folder, genesis, listen))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            anvil = new Anvil(guard, URI.create("http://" + listen));
            guard.getOutputStream().close();
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot start " + program + " in " + folder + ".")
                    .causedBy(e);
        }
        try {
            anvil.awaitAnswer(log);
            anvil.call("anvil_autoImpersonateAccount", true);
            requireGenesis(anvil.mine());
            return anvil;
        } catch (RuntimeException e) {
            anvil.close();
            throw e;
        }
    }

    private static List<String> command(Path program, Path folder, Path genesis, Endpoint listen) {
        return List.of(
                "sh",
                "-c",
                GUARD,
                "anvil-guard",
                Long.toString(ProcessHandle.current().pid()),
                // Makes the program's path absolute, because the shell would search PATH for a name without a slash.
                program.toAbsolutePath().toString(),
                "--accounts=0",
                "--disable-default-create2-deployer",
                "--hardfork=london",
                "--chain-id=1",
                "--no-mining",
                "--order=fifo",
                "--silent",
                "--init=" + genesis,
                "--cache-path=" + folder.resolve("states"),
                "--host=" + listen.host(),
                "--port=" + listen.port());
    }

    private void awaitAnswer(Path log) {
        long endNanos = System.nanoTime() + START_TIME.toNanos();
        while (true) {
            try {
                call("eth_chainId");
                return;
            } catch (MorphogenException e) {
                if (!guard.isAlive() || System.nanoTime() > endNanos) {
                    throw FailureReason.UNAVAILABLE
                            .because("anvil does not come up: " + lastLine(log))
                            .causedBy(e);
                }
            }
            pause();
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Interrupted while anvil comes up.");
        }
    }

    private static String lastLine(Path log) {
        try (var lines = Files.lines(log, StandardCharsets.UTF_8)) {
            return lines.filter(line -> !line.isBlank()).reduce("no answer", (_, last) -> last);
        } catch (IOException e) {
            return "no answer";
        }
    }

    /**
     * Checks by the state root that anvil has started from mainnet's genesis state. Uses block 1, because anvil does
     * not report the state root of block 0.
     */
    private static void requireGenesis(BlockInfo base) {
        if (!base.stateRoot().equals(MainnetGenesis.BLOCK.stateRoot())) {
            throw FailureReason.UNAVAILABLE.because(
                    "anvil made state root " + base.stateRoot() + " of the genesis state. Is it another version?");
        }
    }

    /** Returns the id of a process that ends when anvil has ended. */
    public long pid() {
        return guard.pid();
    }

    /** Returns the URL of anvil's JSON-RPC interface. */
    public URI url() {
        return url;
    }

    /** Returns block 1, whose state is mainnet's genesis state. */
    public BlockInfo base() {
        return block(hex(1));
    }

    /** Calls a JSON-RPC method of anvil and returns the result; fails with UNAVAILABLE if there is none. */
    public JsonNode call(String method, Object... params) {
        return calls.call(method, params);
    }

    /** Lets anvil make a block of the pending transactions, and returns the block. */
    public BlockInfo mine() {
        call("evm_mine");
        return head();
    }

    /** Returns anvil's newest block. */
    public BlockInfo head() {
        return block("latest");
    }

    private BlockInfo block(String which) {
        JsonNode block = call("eth_getBlockByNumber", which, false);
        if (!block.hasNonNull("number") || !block.hasNonNull("hash") || !block.hasNonNull("stateRoot")) {
            throw FailureReason.UNAVAILABLE.because("anvil does not tell its block " + which + ".");
        }
        return BlockInfo.parse(
                Long.decode(block.get("number").asText()),
                block.get("hash").asText(),
                block.get("stateRoot").asText());
    }

    /** Sends anvil a transaction for the next block; returns the transaction's hash. */
    public String send(Map<String, String> fields) {
        return call("eth_sendTransaction", fields).asText();
    }

    /** Returns an account's balance in wei after a block. */
    public BigInteger balance(String address, long block) {
        return quantity(call("eth_getBalance", address, hex(block)));
    }

    /** Parses a hex number from anvil's JSON. */
    public static BigInteger quantity(JsonNode hex) {
        return new BigInteger(hex.asText().substring(2), HEX);
    }

    /** Formats a number for anvil's JSON, as 0x and hex digits. */
    public static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }

    /** Ends anvil and waits until it has exited. */
    @Override
    public void close() {
        calls.close();
        end(guard);
    }

    private static void end(Process guard) {
        List<ProcessHandle> descendants = guard.descendants().toList();
        guard.destroy();
        try {
            if (!guard.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                descendants.forEach(ProcessHandle::destroyForcibly);
                guard.destroyForcibly();
            }
        } catch (InterruptedException e) {
            descendants.forEach(ProcessHandle::destroyForcibly);
            guard.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
