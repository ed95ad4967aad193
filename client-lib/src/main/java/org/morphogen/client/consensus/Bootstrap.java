package org.morphogen.client.consensus;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigInteger;
import java.util.List;
import org.morphogen.hash.Bytes32;

/** All that a start needs: a verified finalized header, and the sync committee of its period. */
record Bootstrap(BeaconHeader header, SyncCommittee committee) {
    /** Verifies a consensus client's LightClientBootstrap against a checkpoint. */
    static Bootstrap verify(Message message, Bytes32 checkpoint, BeaconChain chain) throws SyncException {
        BeaconHeader header = BeaconHeader.read(message.field("header"), chain);
        if (!header.root().equals(checkpoint)) {
            throw SyncException.invalid("a block other than the checkpoint");
        }
        SyncCommittee committee = new SyncCommittee(message.field("current_sync_committee"), chain.seats());
        message.field("current_sync_committee_branch")
                .requireProves(committee.root(), chain.forkAt(header.slot()).currentCommitteeIndex, header.stateRoot());
        return new Bootstrap(header, committee);
    }

    /** Reads what {@link #toStored} returned for the block with this root and slot. Throws if it is damaged. */
    static Bootstrap fromStored(Message stored, Bytes32 root, long slot, BeaconChain chain) throws SyncException {
        BeaconHeader header = new BeaconHeader(
                slot,
                root,
                stored.field("parentRoot").root(),
                stored.field("stateRoot").root(),
                stored.field("executionHash").root());
        Bootstrap read = new Bootstrap(header, new SyncCommittee(stored.field("committee"), chain.seats()));
        stored.require(stored.field("checksum").root().equals(read.checksum(chain)));
        return read;
    }

    JsonNode toStored(BeaconChain chain) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("parentRoot", header.parentRoot().toString())
                .put("stateRoot", header.stateRoot().toString())
                .put("executionHash", header.executionHash().toString())
                .put("checksum", checksum(chain).toString())
                .set("committee", committee.toJson());
    }

    /** No update proves a committee against the finalized header, so damage has to be found by a checksum. */
    private Bytes32 checksum(BeaconChain chain) {
        return Ssz.root(List.of(
                chain.genesisRoot(),
                Ssz.uint(BigInteger.valueOf(header.slot())),
                header.root(),
                header.parentRoot(),
                header.stateRoot(),
                header.executionHash(),
                committee.root()));
    }
}
