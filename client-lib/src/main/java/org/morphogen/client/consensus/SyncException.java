package org.morphogen.client.consensus;

import java.io.Serial;
import org.morphogen.transport.http.PrintableText;

/** Why the light client cannot go on for now. The message is for the user, and has the remedy. */
final class SyncException extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    static final String SERVER = "The consensus client (--consensus)";
    /** Consensus clients need not serve a bootstrap for a finalized block that is not a checkpoint. */
    static final String CHECKPOINT_ADVICE = " Get a recent finalized checkpoint root (see "
            + BeaconApi.FINALITY_CHECKPOINTS + ") from a source that you trust, and pass it as --checkpoint 0xROOT.";

    private final Kind kind;

    /** The shared test vectors have these names. */
    enum Kind {
        UNREACHABLE,
        NO_LIGHT_CLIENT_API,
        CHECKPOINT_NOT_SERVED,
        STALE_CHECKPOINT,
        CONFLICTING_CHECKPOINTS,
        UNKNOWN_FORK,
        INVALID_UPDATE,
        FUTURE_SLOT,
        CONFLICTING_COMMITTEES,
        STALLED
    }

    SyncException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    static SyncException invalid(String what) {
        return new SyncException(
                Kind.INVALID_UPDATE,
                SERVER + " has sent a message with " + what
                        + ". It follows another chain or fork schedule, or is lying."
                        + " Use another one; if they all fail this way, upgrade Morphogen.");
    }

    static SyncException unknownFork(String name) {
        return new SyncException(
                Kind.UNKNOWN_FORK,
                "The light client does not know the fork " + PrintableText.of(name)
                        + ". Upgrade Morphogen, or use your own execution client with --headers instead of"
                        + " --consensus.");
    }

    /** Adds that the trouble began at a fork, for which many consensus clients serve no light client data at first. */
    SyncException since(Fork fork) {
        return new SyncException(
                kind,
                "No usable block has come since the fork " + fork.title() + " began. Not every consensus client serves"
                        + " light clients under " + fork.title() + ": upgrade yours, or add another --consensus. "
                        + text());
    }

    Kind kind() {
        return kind;
    }

    String text() {
        return String.valueOf(getMessage());
    }
}
