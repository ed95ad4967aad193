package org.morphogen.gateway;

import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.PartyConnection;
import org.morphogen.gateway.state.StateSource;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Connects the private state to the parties and the chain of headers. Thread-safe. */
record PartyState(PartyConnection parties, ChainHead head, HeaderChain chain) implements StateSource {
    @Override
    public ProvenWave wave(BlockInfo block, Wave wave) {
        return parties.client().atBlock(block.hash()).wave(wave);
    }

    @Override
    public Optional<byte[]> accessList(BlockHeader header) {
        return parties.client().accessList(header);
    }

    @Override
    public Stream<BlockHeader> headersFrom(Bytes32 block) {
        return chain.knownFrom(block);
    }

    @Override
    public Optional<BlockInfo> latest() {
        return head.last();
    }
}
