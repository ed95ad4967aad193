package org.morphogen.gateway.head;

import java.util.List;
import java.util.Optional;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.PlainReader;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.gateway.blocks.PartyHistory;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** What the wallet asks both parties. Methods fail with a MorphogenException while they do not answer. */
public interface Parties extends PartyHistory {
    /** Returns the blocks whose state both answer for, oldest first. Asks nobody, once they are connected. */
    List<BlockInfo> blocks();

    /** Fetches the headers of some of these blocks, as far as the parties have them. */
    List<BlockHeader> headers(List<BlockInfo> blocks);

    /** Fetches a block's access list (EIP-7928), checked against its header. */
    Optional<byte[]> accessList(BlockHeader header);

    /** Returns the digest that party 0 states for a block's change list, and party 1's. Asks nobody. */
    List<Optional<Bytes32>> changeListDigests(BlockInfo block);

    /** Fetches a block's change list, if both parties state its digest. */
    Optional<byte[]> changeList(BlockInfo block);

    /** Sends a wave; fails if an answer is missing. */
    ProvenWave wave(BlockInfo block, Wave wave);

    /** Returns a reader that tells the parties what it reads. It is for public contracts alone. */
    PlainReader inTheClear(BlockInfo block);

    /** Returns how far each party is. Asks nobody. */
    List<PartyHead> heads();

    /** Returns a sentence for each party that is not all there. Asks nobody. */
    List<String> outages();
}
