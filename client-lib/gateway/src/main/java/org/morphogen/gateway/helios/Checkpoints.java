package org.morphogen.gateway.helios;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.server.disk.DurableFile;
import org.morphogen.server.ethereum.EthereumNodeUrl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the consensus block that Helios trusts to begin with. It must be recent: the validators who signed after an old one
 * may have left since, and can sign anything without loss (weak subjectivity). Helios itself only warns. Thread-safe.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final Duration MAX_AGE = Duration.ofDays(14);
    /** Clients need serve a bootstrap only for the block of a checkpoint, not for any finalized block. */
    private static final String ADVICE = " Take a finalized checkpoint root of the last two weeks, as "
            + ConsensusClient.FINALITY_PATH + " gives it, from a source that you trust, and add --checkpoint 0xROOT.";

    private final Optional<Bytes32> named;
    private final ConsensusClient client;
    private final Network network;
    private final Path file;
    private final InstantSource clock;
    /** The checkpoint that this run has taken on the consensus client's word. */
    private volatile Optional<Bytes32> trusted = Optional.empty();

    Checkpoints(HeliosSettings settings, Network network, Path folder, InstantSource clock) {
        this.named = settings.checkpoint();
        this.client = new ConsensusClient(EthereumNodeUrl.of(settings.consensus()));
        this.network = network;
        this.file = folder.resolve("checkpoint-" + network.name());
        this.clock = clock;
    }

    /**
     * Returns the user's checkpoint, or else the one that was kept. If the user names none and no recent one was kept, returns the
     * consensus client's. The client cannot bring that about by withholding a recent one.
     *
     * @throws MorphogenException SETTINGS_INVALID if the user's is too old; UNAVAILABLE if the client does not serve what is needed
     */
    Bytes32 choose() throws InterruptedException {
        boolean isWithheld = false;
        for (Bytes32 root : Stream.of(named, recentlyKept(), trusted)
                .flatMap(Optional::stream)
                .toList()) {
            try {
                if (isRecent(timeOf(root))) {
                    return root;
                }
            } catch (IOException e) {
                isWithheld = true;
            }
        }
        if (isWithheld) {
            throw notServed();
        }
        if (named.isPresent()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--checkpoint: it is more than two weeks old, too old to be safe." + ADVICE);
        }
        return trustClient();
    }

    private Bytes32 trustClient() throws InterruptedException {
        try {
            Bytes32 root = client.finalized();
            Instant time = timeOf(root);
            if (!isRecent(time)) {
                throw FailureReason.UNAVAILABLE.because(
                        "The finalized checkpoint of the consensus client (--consensus) is of " + time
                                + ", too old to be safe. Check that the client is in sync.");
            }
            trusted = Optional.of(root);
            caveat().ifPresent(text -> LOG.warn("{}", text));
            return root;
        } catch (IOException e) {
            throw notServed();
        }
    }

    /** Returns a warning if this run has begun with a checkpoint on the consensus client's word. */
    Optional<String> caveat() {
        return trusted.map(root -> "Helios began with the checkpoint " + root
                + ", which was trusted on the word of the consensus client (--consensus). Unless that client is your own,"
                + " compare the root with another source, or name a finalized checkpoint root with --checkpoint.");
    }

    private static MorphogenException notServed() {
        return FailureReason.UNAVAILABLE.because("The consensus client (--consensus) does not serve the checkpoint."
                + " Check that it runs and has the light client API. If so, it needs another checkpoint." + ADVICE);
    }

    private Instant timeOf(Bytes32 root) throws IOException, InterruptedException {
        try {
            return network.timeOf(client.slotOf(root));
        } catch (ArithmeticException | DateTimeException e) {
            throw new IOException("the slot has no time", e);
        }
    }

    private boolean isRecent(Instant time) {
        return time.isAfter(clock.instant().minus(MAX_AGE));
    }

    /** A checkpoint is older than its file, so an old file needs no question to a client that may have pruned the block. */
    private Optional<Bytes32> recentlyKept() {
        try {
            return isRecent(Files.getLastModifiedTime(file).toInstant())
                    ? Optional.of(Bytes32.parse(Files.readString(file).strip()))
                    : Optional.empty();
        } catch (IOException | MorphogenException e) {
            return Optional.empty();
        }
    }

    /** Keeps a block that Helios has seen finalized, for the next start. */
    void keep(Bytes32 root) {
        try {
            if (!recentlyKept().equals(Optional.of(root))) {
                DurableFile.write(file, (root + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException e) {
            LOG.warn(
                    "The checkpoint cannot be kept in {}: {}",
                    file,
                    e.getClass().getSimpleName());
        }
    }
}
