package org.morphogen.coordinator.feed.block;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;

/**
 * The parts of a block that anybody can check against its hash, as the RLP that is hashed.
 *
 * @param header empty if the source does not tell it
 * @param accessList the block access list (EIP-7928); empty if the block was traced
 */
public record RawBlock(Optional<ByteString> header, Optional<ByteString> accessList) {
    /** Neither part. */
    public static final RawBlock NONE = new RawBlock(Optional.empty(), Optional.empty());

    /** Whether the block is known to be one of Amsterdam or a later fork, whose headers commit to an access list. */
    public boolean isAmsterdam() {
        return accessList.isPresent()
                || header.flatMap(HeaderRlp::accessListHash).isPresent();
    }

    /** Fails unless the header is that of the block, and the list that of the header. */
    public void check(BlockInfo block) throws InvalidJsonException {
        if (header.isEmpty()) {
            return;
        }
        if (!hash(header.get()).equals(block.hash())) {
            throw new InvalidJsonException("header: does not match the block hash");
        }
        if (accessList.isPresent() && !accessList.map(RawBlock::hash).equals(HeaderRlp.accessListHash(header.get()))) {
            throw new InvalidJsonException("accessList: does not match the hash in the header");
        }
    }

    public static Bytes32 hash(ByteString rlp) {
        return Keccak256.of(rlp.toByteArray());
    }
}
