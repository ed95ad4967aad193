package org.morphogen.coordinator.upkeep.renewal;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;

/** Windows of a made chain, in which one block may be another one than usual. */
record Windows(BlockInfo special) {
    static BlockInfo usual(long number) {
        Bytes32 hash = Sha256.of(new byte[] {(byte) number, (byte) (number >> 8)});
        return new BlockInfo(number, hash, hash);
    }

    /** Returns what a party serves whose window begins and ends with these blocks. */
    ServedGeneration from(long oldest, long head) {
        List<EpochBinding> window = LongStream.rangeClosed(oldest, head)
                .mapToObj(number -> number == special.number() ? special : usual(number))
                .map(block -> DeltaCodec.write(new Epoch(block.number(), digest(block), block, Bytes32.ZERO)))
                .toList();
        return ServedGeneration.newBuilder()
                .addAllWindow(window)
                .setHead(window.getLast())
                .build();
    }

    /** A digest covers all blocks up to its own. */
    private Bytes32 digest(BlockInfo block) {
        byte[] seed = block.number() < special.number()
                ? block.hash().bytes()
                : (special.hash() + " " + block.hash()).getBytes(StandardCharsets.US_ASCII);
        return Sha256.of(seed);
    }
}
