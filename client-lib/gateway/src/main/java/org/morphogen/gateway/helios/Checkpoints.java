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
import org.morphogen.transport.http.EthereumNodeUrl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the weak subjectivity checkpoint from which the Helios light client syncs. Rejects an old checkpoint, whose
 * validators may have exited and so escaped slashing. Helios itself only warns about old checkpoints. Thread-safe.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final Duration MAX_AGE = Duration.ofDays(14);
    /**
     * Advice appended to checkpoint errors. The advice asks for a checkpoint root, because consensus clients need not
     * serve a light client bootstrap for a finalized block that is not a checkpoint.
     */
    private static final String ADVICE = " Take a finalized checkpoint root of the last two weeks, as "
            + ConsensusClient.FINALITY_PATH + " gives it, from a source that you trust, and add --checkpoint 0xROOT.";

    private final Optional<Bytes32> named;
    private final ConsensusClient client;
    private final Network network;
    private final Path file;
    private final InstantSource clock;
    /** The checkpoint that this process accepted from the consensus client without verification, if any. */
    private volatile Optional<Bytes32> trusted = Optional.empty();

    Checkpoints(HeliosSettings settings, Network network, Path folder, InstantSource clock) {
        this.named = settings.checkpoint();
        this.client = new ConsensusClient(EthereumNodeUrl.of(settings.consensus()));
        this.network = network;
        this.file = folder.resolve("checkpoint-" + network.name());
        this.clock = clock;
    }

    /**
     * Returns the checkpoint root for the Helios light client. Prefers the configured root, then a recently saved root.
     * Only if neither exists does the gateway trust the consensus client to name a root. The consensus client cannot
     * force this fallback by withholding a light client bootstrap.
     *
     * @throws MorphogenException SETTINGS_INVALID if the user's checkpoint is too old; UNAVAILABLE if the consensus
     *     client does not serve the bootstrap
     */
    Bytes32 choose() throws InterruptedException {
        boolean isWithheld = false;
        for (Bytes32 root : Stream.of(named, savedIfRecent(), trusted)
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

    /**
     * Returns a warning for the user if Helios started from an unverified checkpoint supplied by the consensus client.
     */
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

    /**
     * Returns the saved checkpoint, unless the file's age shows that the checkpoint has expired. The consensus client
     * may have pruned an expired checkpoint's block, and so could not report the block's age.
     */
    private Optional<Bytes32> savedIfRecent() {
        try {
            return isRecent(Files.getLastModifiedTime(file).toInstant())
                    ? Optional.of(Bytes32.parse(Files.readString(file).strip()))
                    : Optional.empty();
        } catch (IOException | MorphogenException e) {
            return Optional.empty();
        }
    }

    /** Saves a finalized block root as the checkpoint for Helios's next start. */
    void keep(Bytes32 root) {
        try {
            if (!savedIfRecent().equals(Optional.of(root))) {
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
