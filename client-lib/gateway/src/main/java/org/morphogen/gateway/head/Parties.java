package org.morphogen.gateway.head;

import java.util.List;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.snapshot.BlockInfo;

/** What both parties say of the chain. Methods fail with a MorphogenException while they do not answer. */
public interface Parties {
    /** Returns the blocks whose state both answer for, oldest first. Asks nobody, once they are connected. */
    List<BlockInfo> blocks();

    /** Fetches the headers of some of these blocks, as far as the parties have them. */
    List<BlockHeader> headers(List<BlockInfo> blocks);

    /** Returns how far each party is. Asks nobody. */
    List<PartyHead> heads();

    /** Returns a sentence for each party that is not all there. Asks nobody. */
    List<String> outages();
}
