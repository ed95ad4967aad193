package org.morphogen.client.lookup;

import java.time.Instant;
import java.util.Optional;
import org.morphogen.epoch.Epoch;

/**
 * The newest state that a party claims to answer for. Lookups use only what both parties have, so a party that is
 * behind holds them at its block, until that is stale.
 *
 * @param party 0 or 1
 * @param epoch the party's head, with its block
 * @param since when the head reached this epoch, as the party reports
 * @param stalled why the party does not follow the chain, in the party's words; empty while it does
 */
public record PartyHead(int party, Epoch epoch, Instant since, Optional<String> stalled) {
    /** Returns by how many blocks this party is ahead of the state of an answer. */
    public long blocksAheadOf(StateVersion state) {
        return epoch.block().number() - state.block().number();
    }
}
