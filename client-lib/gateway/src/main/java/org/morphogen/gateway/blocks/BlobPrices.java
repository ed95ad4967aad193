package org.morphogen.gateway.blocks;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.morphogen.client.proof.BlockHeader;

/**
 * The price of blob gas in a block. It follows from the header's excess and a constant of the chain that no header states,
 * so a node's figure counts if one of the constants that Ethereum has had leads to it.
 */
final class BlobPrices {
    /** Of BPO2, BPO1, Prague and Cancun. The last gives the highest price. */
    private static final List<BigInteger> UPDATE_FRACTIONS = LongStream.of(11_684_671, 8_346_193, 5_007_716, 3_338_477)
            .mapToObj(BigInteger::valueOf)
            .toList();
    /** Far above what anybody could pay for; bounds the series below. */
    private static final BigInteger MAX_EXCESS = BigInteger.TWO.pow(33);

    private BlobPrices() {}

    /** Returns the stated price if it is possible, else the one by today's constant; empty before Cancun. */
    static Optional<BigInteger> of(BlockHeader header, Optional<BigInteger> stated) {
        List<BigInteger> possible = possible(header);
        return stated.filter(possible::contains).or(() -> possible.stream().findFirst());
    }

    /** Returns the prices under each constant, lowest first. */
    static List<BigInteger> possible(BlockHeader header) {
        return HeaderJson.number(header, "excessBlobGas").stream()
                .flatMap(excess ->
                        UPDATE_FRACTIONS.stream().map(fraction -> exponential(excess.min(MAX_EXCESS), fraction)))
                .toList();
    }

    /** Approximates e to the power of a quotient, as EIP-4844 prescribes. */
    private static BigInteger exponential(BigInteger numerator, BigInteger denominator) {
        BigInteger sum = BigInteger.ZERO;
        BigInteger term = denominator;
        for (long i = 1; term.signum() > 0; i++) {
            sum = sum.add(term);
            term = term.multiply(numerator).divide(denominator.multiply(BigInteger.valueOf(i)));
        }
        return sum.divide(denominator);
    }
}
