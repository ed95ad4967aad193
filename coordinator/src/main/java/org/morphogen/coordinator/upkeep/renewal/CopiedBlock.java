package org.morphogen.coordinator.upkeep.renewal;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;

/**
 * Watches whether the block whose state was copied stays on the chain. A coordinator that built from a replaced block
 * would get a different snapshot from the rest. Thread-safe.
 */
final class CopiedBlock {
    private final BlockInfo block;
    private final long followers;
    /** Digests of the epochs in the last window that had the block. */
    private Set<ByteString> seen = Set.of();

    private boolean settled;

    /** What has become of the block. */
    enum Fate {
        /** Another one may still take its place. */
        OPEN,
        /** It stays. */
        SETTLED,
        /** Another one has taken its place. */
        REPLACED,
        /** It has left the window while this coordinator did not look. */
        UNKNOWN
    }

    /** @param followers number of blocks after which a reorg is no longer expected */
    CopiedBlock(BlockInfo block, long followers) {
        this.block = block;
        this.followers = followers;
    }

    BlockInfo block() {
        return block;
    }

    /** Returns what has become of the block, as far as the present window tells. */
    synchronized Fate in(ServedGeneration serving) {
        long followed = serving.getHead().getBlockNumber() - block.number();
        if (settled || followed < 0) {
            return settled ? Fate.SETTLED : Fate.OPEN;
        }
        Optional<BlockInfo> now = serving.getWindowList().stream()
                .filter(epoch -> epoch.getBlockNumber() == block.number())
                .map(epoch -> DeltaCodec.read(epoch).block())
                .findFirst();
        if (now.isEmpty()) {
            // An epoch's digest covers all blocks before it.
            settled = serving.getWindowList().stream()
                    .map(EpochBinding::getDigest)
                    .anyMatch(seen::contains);
            return settled ? Fate.SETTLED : Fate.UNKNOWN;
        }
        if (!now.orElseThrow().equals(block)) {
            return Fate.REPLACED;
        }
        seen = serving.getWindowList().stream().map(EpochBinding::getDigest).collect(Collectors.toUnmodifiableSet());
        settled = followed >= followers;
        return settled ? Fate.SETTLED : Fate.OPEN;
    }
}
