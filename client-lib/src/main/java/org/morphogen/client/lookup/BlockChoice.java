package org.morphogen.client.lookup;

import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/** The block whose state a lookup reads. The choice is not secret: both parties see it. */
public sealed interface BlockChoice {
    /** The newest block that both parties can answer for. */
    BlockChoice LATEST = new Latest();

    /** The newest block that both parties can answer for. */
    record Latest() implements BlockChoice {}

    /**
     * The block that has this number when the lookup begins. After a reorganisation of the chain, this is another
     * block.
     *
     * @param number not negative
     */
    record OfNumber(long number) implements BlockChoice {
        public OfNumber {
            if (number < 0) {
                throw unreadable("A block number cannot be negative");
            }
        }

        @Override
        public String toString() {
            return "block " + number;
        }
    }

    /** The block with this hash. */
    record OfHash(Bytes32 hash) implements BlockChoice {
        @Override
        public String toString() {
            return "block " + hash;
        }
    }

    /** Parses a block number in decimal digits, or a block hash of 64 hex digits; fails with REQUEST_INVALID. */
    static BlockChoice parse(String text) {
        if (text.matches("[0-9]{1,18}")) {
            return new OfNumber(Long.parseLong(text));
        }
        if (text.matches("(?:0x)?[0-9a-fA-F]{64}")) {
            return new OfHash(Bytes32.parse(text));
        }
        throw unreadable("Specify a block number, or a block hash of 64 hex digits");
    }

    private static MorphogenException unreadable(String what) {
        return FailureReason.REQUEST_INVALID.because("block: " + what + ".");
    }
}
