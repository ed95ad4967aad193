package org.morphogen.gateway.state;

import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** The parties, and the chain as far as it is known. Thread-safe. */
public interface StateSource {
    /** Sends a wave; fails with a MorphogenException if an answer is missing. */
    ProvenWave wave(BlockInfo block, Wave wave);

    /** Fetches a block's access list, checked against its header. */
    Optional<byte[]> accessList(BlockHeader header);

    /** Returns a block's header and those before it, newest first, as far as they are at hand. */
    Stream<BlockHeader> headersFrom(Bytes32 block);

    /** Returns the latest block, if there is one. Never waits. */
    Optional<BlockInfo> latest();
}
