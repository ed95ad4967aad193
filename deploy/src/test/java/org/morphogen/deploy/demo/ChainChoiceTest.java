package org.morphogen.deploy.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.TestScript;
import org.morphogen.deploy.demo.ChainChoice.ChainMode;
import org.morphogen.deploy.demo.ChainChoice.Chosen;
import org.morphogen.deploy.ethereum.AnvilInstaller;
import org.morphogen.deploy.genesis.RecordedBlocks;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;

/** Which chain the demo uses when no live node can be started. */
@Tag("slow")
class ChainChoiceTest {
    private static final Endpoint NOWHERE = new Endpoint("127.0.0.1", 1);

    @TempDir
    private Path folder = Path.of("");

    @Test
    void recordedBlocksNeedNoNpm() throws IOException {
        Chosen chosen = open(ChainMode.RECORDED, Optional.empty());
        assertThat(chosen.why()).isEmpty();
        assertThat(folder.resolve("npm-was-run")).doesNotExist();
        DemoChain chain = chosen.chain();
        assertThat(chain.setting()).startsWith("blockFile: ");
        assertThat(chain.base()).isEqualTo(RecordedBlocks.BASE);
        assertThat(chain.changed()).hasSizeGreaterThan(1).contains(chain.watched());
        for (String address : chain.changed()) {
            assertThat(chain.balance(address, chain.last()))
                    .isPresent()
                    .isNotEqualTo(chain.balance(address, (chain.base().number() + chain.last()) / 2));
        }
        assertThat(chain.balance(
                        "0x5abfec25f74cd88437631a7731906932776356f9",
                        chain.base().number()))
                .contains(new BigInteger("11901484239480000000000000"));
    }

    @Test
    void recordedBlocksStandInForALiveNodeAndItIsToldWhy() throws IOException {
        Chosen chosen = open(ChainMode.AUTO, Optional.empty());
        assertThat(chosen.why()).contains("npm cannot install").contains("code EOFFLINE");
        assertThat(chosen.chain().setting()).startsWith("blockFile: ");
        assertThat(folder.resolve("npm-was-run")).exists();
    }

    @Test
    void aProgramThatDoesNotComeUpIsNoLiveNode() throws IOException {
        Path anvil = TestScript.write(folder.resolve("anvil"), "echo cannot be used here; exit 3");
        Chosen chosen = open(ChainMode.AUTO, Optional.of(anvil));
        assertThat(chosen.why()).contains("anvil failed to start: cannot be used here");
        assertThat(chosen.chain().setting()).startsWith("blockFile: ");
        assertThat(folder.resolve("npm-was-run")).doesNotExist();
    }

    @Test
    void aNodeThatHasNoBlockIsNoLiveNode() throws IOException {
        Path anvil = TestScript.write(folder.resolve("anvil"), "exec sleep 50");
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        byte[] nothing = "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":null}".getBytes(StandardCharsets.UTF_8);
        node.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, nothing.length);
                exchange.getResponseBody().write(nothing);
            }
        });
        node.start();
        try {
            Chosen chosen = open(
                    ChainMode.AUTO,
                    Optional.of(anvil),
                    new Endpoint("127.0.0.1", node.getAddress().getPort()));
            assertThat(chosen.why()).contains("anvil did not return block latest");
            assertThat(chosen.chain().setting()).startsWith("blockFile: ");
        } finally {
            node.stop(0);
        }
    }

    @Test
    void aProgramIsAFileEvenIfItsNameHasNoSlash() throws IOException {
        Path anvil = Path.of("true");
        Chosen chosen = open(ChainMode.AUTO, Optional.of(anvil));
        assertThat(chosen.why())
                .as("not the program of that name in PATH")
                .contains(anvil.toAbsolutePath() + ": not found");
    }

    @Test
    void whatIsAskedForIsNotReplaced() {
        assertThatThrownBy(() -> open(ChainMode.LIVE, Optional.empty()))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.UNAVAILABLE));
    }

    private Chosen open(ChainMode mode, Optional<Path> anvil) throws IOException {
        return open(mode, anvil, NOWHERE);
    }

    private Chosen open(ChainMode mode, Optional<Path> anvil, Endpoint listen) throws IOException {
        Path npm = TestScript.write(
                folder.resolve("npm"),
                "touch %s; echo npm error code EOFFLINE; exit 1".formatted(folder.resolve("npm-was-run")));
        try (ChainChoice choice =
                new ChainChoice(mode, anvil, new AnvilInstaller(npm.toString()), Optional.empty(), _ -> {})) {
            return choice.open(Files.createDirectory(folder.resolve("demo")), () -> listen);
        }
    }
}
