package org.morphogen.runtime.ethereum;

import java.util.List;
import java.util.Set;

/** The fields of a block's header, by their names in JSON-RPC. */
public final class HeaderFields {
    public static final String ACCESS_LIST_HASH = "blockAccessListHash";

    /** In the order of the header's RLP. Each fork has appended its own. */
    public static final List<String> NAMES = List.of(
            "parentHash",
            "sha3Uncles",
            "miner",
            "stateRoot",
            "transactionsRoot",
            "receiptsRoot",
            "logsBloom",
            "difficulty",
            "number",
            "gasLimit",
            "gasUsed",
            "timestamp",
            "extraData",
            "mixHash",
            "nonce",
            "baseFeePerGas",
            "withdrawalsRoot",
            "blobGasUsed",
            "excessBlobGas",
            "parentBeaconBlockRoot",
            "requestsHash",
            ACCESS_LIST_HASH,
            "slotNumber");

    /** Those that are quantities; the others are bytes. */
    public static final Set<String> NUMBERS = Set.of(
            "difficulty",
            "number",
            "gasLimit",
            "gasUsed",
            "timestamp",
            "baseFeePerGas",
            "blobGasUsed",
            "excessBlobGas",
            "slotNumber");

    private HeaderFields() {}
}
