package org.morphogen.deploy.demo;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.morphogen.deploy.ethereum.AnvilInstaller;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;

/**
 * Chooses and opens the chain that the demo's parties follow: a live execution client or recorded blocks. One thread
 * opens the chain; any thread may close.
 */
final class ChainChoice implements AutoCloseable {
    private static final Duration INSTALL_TIME = Duration.ofSeconds(20);

    private final ChainMode mode;
    private final Optional<Path> anvil;
    private final AnvilInstaller install;
    private final Optional<Path> geth;
    private final Consumer<String> notice;

    /** Which chain the user wants the demo to follow. */
    enum ChainMode {
        /** A live execution client if one can be started, otherwise recorded blocks. */
        AUTO,
        /** A live execution client; the demo fails if none can be started. */
        LIVE,
        /** Blocks that were recorded before. */
        RECORDED;

        /** Returns the mode's name as it is written on the command line. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The chain that was opened for the demo.
     *
     * @param why why no live execution client could be used; empty if one is used or none was wanted
     */
    record Chosen(DemoChain chain, String why) {}

    /**
     * Prepares the choice; opens nothing yet.
     *
     * @param anvil path of anvil, the execution client; if empty, npm installs it
     * @param geth path of geth, which is tried first
     * @param notice hears why geth is not used after all
     */
    ChainChoice(
            ChainMode mode,
            Optional<Path> anvil,
            AnvilInstaller install,
            Optional<Path> geth,
            Consumer<String> notice) {
        this.geth = geth;
        this.notice = notice;
        this.mode = mode;
        this.anvil = anvil;
        this.install = install;
    }

    /**
     * Opens the chain within seconds, even if the network hangs. Fails with UNAVAILABLE if the user insists on a live
     * execution client and none can be started.
     *
     * @param folder folder for the chain's files
     * @param listen supplies the loopback endpoint for a live execution client
     */
    Chosen open(Path folder, Supplier<Endpoint> listen) {
        if (mode == ChainMode.RECORDED) {
            return new Chosen(new RecordedChain(folder), "");
        }
        try {
            if (geth.isPresent()) {
                return new Chosen(new LiveChain(new GethNode(geth.get(), folder.resolve("geth"), listen.get())), "");
            }
        } catch (MorphogenException e) {
            notice.accept("geth cannot be used: " + e.getMessage());
        }
        try {
            Path program = anvil.orElseGet(() -> install.install(folder.resolve("npm"), INSTALL_TIME));
            return new Chosen(new LiveChain(new AnvilNode(program, folder.resolve("ethereum"), listen.get())), "");
        } catch (MorphogenException e) {
            if (mode == ChainMode.LIVE) {
                throw e;
            }
            return new Chosen(new RecordedChain(folder), String.valueOf(e.getMessage()));
        }
    }

    /** Aborts the installation of an execution client for which {@link #open} waits. */
    @Override
    public void close() {
        install.close();
    }
}
