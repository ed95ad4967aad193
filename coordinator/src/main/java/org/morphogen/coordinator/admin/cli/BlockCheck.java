package org.morphogen.coordinator.admin.cli;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import org.morphogen.coordinator.feed.live.StateLookup;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import picocli.CommandLine.Option;

/** The options of {@code morphogen snapshot verify} that tell the true block of a snapshot. */
final class BlockCheck {
    @Option(
            names = "--ethereum-node",
            paramLabel = "URL",
            description = "Your own execution client, which reports the hash and state root of the snapshot's block.")
    private Optional<URI> node = Optional.empty();

    @Option(
            names = "--block-hash",
            paramLabel = "HASH",
            description = "Hash of the block, from a source that you trust.")
    private Optional<String> hash = Optional.empty();

    @Option(
            names = "--state-root",
            paramLabel = "HASH",
            description = "State root of the block, from a source that you trust.")
    private Optional<String> stateRoot = Optional.empty();

    /**
     * Compares the block that a snapshot names with what is known of it. Returns what that has shown and what not;
     * fails with SNAPSHOT_INVALID if they differ.
     */
    String check(BlockInfo block) {
        hash.ifPresent(given -> require("hash", parse(given), block.hash()));
        stateRoot.ifPresent(given -> require("state root", parse(given), block.stateRoot()));
        if (node.isPresent()) {
            requireOnChain(block, node.get());
            return "proved: the execution client has block " + block.number() + " with this hash and state root";
        }
        if (stateRoot.isPresent()) {
            return "the state root is the one that you gave"
                    + (hash.isPresent()
                            ? ", and so is the block's hash"
                            : "; number and hash of the block are not proved");
        }
        return "not proved: only the snapshot's creator says that block " + block.number()
                + " has this state root. Add --ethereum-node with your own execution client, or --state-root";
    }

    /** Whether the options say which state root is the true one. */
    boolean knowsStateRoot() {
        return node.isPresent() || stateRoot.isPresent();
    }

    private static void requireOnChain(BlockInfo block, URI url) {
        try (StateLookup node = new StateLookup(url)) {
            BlockInfo found = node.block(block.number())
                    .orElseThrow(() -> FailureReason.SETTINGS_INVALID.because(
                            "ethereum-node: does not have block " + block.number() + " yet. Is it in sync?"));
            require("hash", found.hash(), block.hash());
            require("state root", found.stateRoot(), block.stateRoot());
        }
    }

    private static Bytes32 parse(String given) {
        return OptionCheck.of(() -> Bytes32.parse(given.toLowerCase(Locale.ROOT)));
    }

    private static void require(String what, Bytes32 known, Bytes32 stated) {
        if (!known.equals(stated)) {
            throw FailureReason.SNAPSHOT_INVALID.because("The snapshot is of the wrong block: the " + what
                    + " of its block is " + stated + ", not " + known + ".");
        }
    }
}
