package org.morphogen.gateway.blocks;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.server.ethereum.HeaderFields;

/**
 * The price of blob gas in a chain's blocks. It follows from the header's excess and a constant that no header states
 * (EIP-4844, EIP-7892). On mainnet, Sepolia and Hoodi the block's fork tells the constant. On other chains it may be any that
 * Ethereum has had.
 */
record BlobPrices(long chainId) {
    private static final BigInteger CANCUN = BigInteger.valueOf(3_338_477);
    private static final BigInteger PRAGUE = BigInteger.valueOf(5_007_716);
    private static final BigInteger BPO1 = BigInteger.valueOf(8_346_193);
    private static final BigInteger BPO2 = BigInteger.valueOf(11_684_671);

    /** Of mainnet, Sepolia and Hoodi, by chain id. */
    private static final Map<Long, Schedule> SCHEDULES = Map.of(
            1L, new Schedule(1_765_290_071, 1_767_747_671),
            11_155_111L, new Schedule(1_761_017_184, 1_761_607_008),
            560_048L, new Schedule(1_762_365_720, 1_762_955_544));

    /** Far above what anybody could pay for; bounds the series below. */
    private static final BigInteger MAX_EXCESS = BigInteger.TWO.pow(33);

    /** When the forks came that changed the constant and not the header, in seconds since 1970. */
    private record Schedule(long bpo1, long bpo2) {}

    /**
     * Returns the price in a block, given the prices that a node states for it. It is empty if the node contradicts the header,
     * as it does after a fork that this release does not know, or if several prices remain possible.
     */
    Optional<BigInteger> of(BlockHeader header, List<JsonNode> stated) {
        List<BigInteger> fitting = possible(header).stream()
                .filter(price -> stated.stream().map(BlobPrices::statedPrice).allMatch(Optional.of(price)::equals))
                .toList();
        return fitting.size() == 1 ? Optional.of(fitting.getFirst()) : Optional.empty();
    }

    /** Returns what a node states for the next block; empty if it is above {@link #maxNext}. */
    Optional<BigInteger> next(BlockHeader header, JsonNode stated) {
        return statedPrice(stated).filter(price -> price.compareTo(maxNext(header)) <= 0);
    }

    /** Returns twice the price, which leaves room for some full blocks after this one. */
    BigInteger maxNext(BlockHeader header) {
        return possible(header).stream()
                .reduce(BigInteger.ZERO, BigInteger::max)
                .shiftLeft(1);
    }

    /** Returns the different prices that the block can have. Before Cancun that is 0, as nodes write it. */
    private List<BigInteger> possible(BlockHeader header) {
        return HeaderJson.number(header, "excessBlobGas")
                .map(excess -> fractions(header).stream()
                        .map(fraction -> exponential(excess.min(MAX_EXCESS), fraction))
                        .distinct()
                        .toList())
                .orElse(List.of(BigInteger.ZERO));
    }

    /** The header's fields count before its time, since development chains take mainnet's id with other rules. */
    private List<BigInteger> fractions(BlockHeader header) {
        Schedule schedule = SCHEDULES.get(chainId);
        if (schedule == null) {
            return List.of(CANCUN, PRAGUE, BPO1, BPO2);
        }
        if (!has(header, "requestsHash")) {
            return List.of(CANCUN);
        }
        long time = header.time().getEpochSecond();
        if (has(header, "blockAccessListHash") || time >= schedule.bpo2()) {
            return List.of(BPO2);
        }
        return List.of(time >= schedule.bpo1() ? BPO1 : PRAGUE);
    }

    private static boolean has(BlockHeader header, String field) {
        return HeaderFields.NAMES.indexOf(field) < header.fields().size();
    }

    private static Optional<BigInteger> statedPrice(JsonNode stated) {
        try {
            return Optional.of(Hex.number(stated));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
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
