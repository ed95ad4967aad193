package org.morphogen.client.consensus;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.hash.Bytes32;

/**
 * A beacon block's header, with the execution block that its body commits to.
 *
 * @param executionHash from Gloas on, that of the parent's execution block, since a slot's payload comes after its block
 */
record BeaconHeader(long slot, Bytes32 root, Bytes32 parentRoot, Bytes32 stateRoot, Bytes32 executionHash) {
    private static final int PAYLOAD_INDEX = 25;
    private static final int ADDRESS_BYTES = 20;
    private static final int BLOOM_BYTES = 256;
    private static final int BASE_FEE_BITS = 256;

    /** Reads a LightClientHeader, and verifies its execution branch. Nothing says yet that the block is canonical. */
    static BeaconHeader read(Message header, BeaconChain chain) throws SyncException {
        Message beacon = header.field("beacon");
        long slot = beacon.field("slot").slot();
        Bytes32 parentRoot = beacon.field("parent_root").root();
        Bytes32 stateRoot = beacon.field("state_root").root();
        Bytes32 bodyRoot = beacon.field("body_root").root();
        Bytes32 root = Ssz.root(
                List.of(uint64(beacon, "slot"), uint64(beacon, "proposer_index"), parentRoot, stateRoot, bodyRoot));
        return new BeaconHeader(slot, root, parentRoot, stateRoot, executionHash(header, chain.forkAt(slot), bodyRoot));
    }

    private static Bytes32 executionHash(Message header, Fork fork, Bytes32 bodyRoot) throws SyncException {
        Message branch = header.field("execution_branch");
        Message hash = header.field("execution_block_hash");
        if (hash.isPresent() || !fork.isBefore(Fork.GLOAS)) {
            branch.requireProves(hash.root(), fork.executionHashIndex, bodyRoot);
            return hash.root();
        }
        Message payload = header.field("execution");
        branch.requireProves(payloadRoot(payload, fork), PAYLOAD_INDEX, bodyRoot);
        return payload.field("block_hash").root();
    }

    private static Bytes32 payloadRoot(Message payload, Fork fork) throws SyncException {
        byte[] extraData = payload.field("extra_data").bytesUpTo(Bytes32.LENGTH);
        List<Bytes32> fields = new ArrayList<>(List.of(
                payload.field("parent_hash").root(),
                Ssz.packed(payload.field("fee_recipient").bytes(ADDRESS_BYTES)),
                payload.field("state_root").root(),
                payload.field("receipts_root").root(),
                Ssz.packed(payload.field("logs_bloom").bytes(BLOOM_BYTES)),
                payload.field("prev_randao").root(),
                uint64(payload, "block_number"),
                uint64(payload, "gas_limit"),
                uint64(payload, "gas_used"),
                uint64(payload, "timestamp"),
                Ssz.hash(Ssz.packed(extraData), Ssz.uint(BigInteger.valueOf(extraData.length))),
                Ssz.uint(payload.field("base_fee_per_gas").uint(BASE_FEE_BITS)),
                payload.field("block_hash").root(),
                payload.field("transactions_root").root(),
                payload.field("withdrawals_root").root()));
        for (String name : List.of("blob_gas_used", "excess_blob_gas")) {
            Message field = payload.field(name);
            if (fork.isBefore(Fork.DENEB)) {
                field.require(!field.isPresent() || field.uint(Long.SIZE).signum() == 0);
            } else {
                fields.add(uint64(payload, name));
            }
        }
        return Ssz.root(fields);
    }

    private static Bytes32 uint64(Message container, String field) throws SyncException {
        return Ssz.uint(container.field(field).uint(Long.SIZE));
    }
}
