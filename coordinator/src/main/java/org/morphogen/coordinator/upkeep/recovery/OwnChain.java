package org.morphogen.coordinator.upkeep.recovery;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.live.StateLookup;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;

/**
 * What a recovery asks of the party's execution clients.
 *
 * @param clients their addresses, the main one first
 */
public record OwnChain(List<URI> clients) {
    /** Whether the main client answers, all that answer are in sync, and none can feed the block after this one any more. */
    boolean isBeyondHistory(long block) throws InterruptedException {
        for (URI url : clients) {
            try (ExecutionClientProbe probe = new ExecutionClientProbe(url, true)) {
                long behind = probe.newestBlock() - block;
                if (behind <= 0 || probe.isSyncing() || probe.report().fedBlocks() >= behind) {
                    return false;
                }
            } catch (MorphogenException _) {
                if (url.equals(clients.getFirst())) {
                    return false;
                }
            }
        }
        return !clients.isEmpty();
    }

    /** Returns a client that answers and is not syncing, on the chain with this id; the main one if that is 0. Fails with UNAVAILABLE. */
    URI inSync(long chainId) throws InterruptedException {
        for (URI url : clients) {
            try (ExecutionClientProbe probe = new ExecutionClientProbe(url, true)) {
                if (!probe.isSyncing()
                        && (chainId == 0
                                ? url.equals(clients.getFirst())
                                : probe.chainId().equals(Optional.of(chainId)))) {
                    return url;
                }
            } catch (MorphogenException _) {
                // A spare may do.
            }
        }
        throw FailureReason.UNAVAILABLE
                .because("Its execution client is down or syncing.")
                .advising("Start it, or let it finish.");
    }

    /** Fails with SETTINGS_INVALID unless this client has the block, and with SNAPSHOT_INVALID if its state root is another. */
    public static void requireOnChain(String party, BlockInfo block, URI client) {
        try (StateLookup lookup = new StateLookup(client)) {
            Optional<BlockInfo> own = lookup.block(block.number());
            if (own.filter(known -> known.hash().equals(block.hash()) && !known.equals(block))
                    .isPresent()) {
                throw FailureReason.SNAPSHOT_INVALID
                        .because("The snapshot from " + party + " is forged or damaged and will not be served: block "
                                + block.number() + " has another state root.")
                        .advising("Tell the other operator.");
            }
            if (!own.equals(Optional.of(block))) {
                throw FailureReason.SETTINGS_INVALID
                        .because(party + " serves block " + block.number() + " with the hash " + block.hash()
                                + ", which is not on your execution client's chain.")
                        .advising(
                                "Check that your execution client is synced and on the same chain as the other party.");
            }
        }
    }

    /** An address may hold a password. */
    @Override
    public String toString() {
        return "OwnChain";
    }
}
