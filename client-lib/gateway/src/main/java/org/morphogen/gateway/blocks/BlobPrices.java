package org.morphogen.gateway.blocks;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlobSchedule;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.StatedChain;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.server.ethereum.HeaderFields;

/**
 * The price of blob gas in a chain's blocks. It follows from the header's excess and a schedule that no header states (EIP-4844,
 * EIP-7892). On mainnet, Sepolia and Hoodi the block's fork tells the schedule. On other chains it may be any that Ethereum has
 * had.
 *
 * @param stated the current schedule, if both parties state one
 * @param trustsParties whether that is believed, as it is without a source of headers. Else it must be one of the above
 */
public record BlobPrices(long chainId, Supplier<Optional<StatedChain.Blobs>> stated, boolean trustsParties) {
    static final long GAS_PER_BLOB = 1 << 17;

    private static final BlobSchedule CANCUN = new BlobSchedule(3, 6, 3_338_477);
    private static final BlobSchedule PRAGUE = new BlobSchedule(6, 9, 5_007_716);
    private static final BlobSchedule BPO1 = new BlobSchedule(10, 15, 8_346_193);
    private static final BlobSchedule BPO2 = new BlobSchedule(14, 21, 11_684_671);

    /** The execution gas whose price is a blob's reserve price (EIP-7918). */
    private static final long BLOB_BASE_COST = 1 << 13;

    /** Of mainnet, Sepolia and Hoodi, by chain id. */
    private static final Map<Long, ForkTimes> FORK_TIMES = Map.of(
            1L, new ForkTimes(1_764_798_551, 1_765_290_071, 1_767_747_671),
            11_155_111L, new ForkTimes(1_760_427_360, 1_761_017_184, 1_761_607_008),
            560_048L, new ForkTimes(1_761_677_592, 1_762_365_720, 1_762_955_544));

    /** Far above what anybody could pay for; bounds the series below. */
    private static final BigInteger MAX_EXCESS = BigInteger.TWO.pow(33);

    /** When the forks came that changed the price and not the header, in seconds since 1970. */
    private record ForkTimes(long osaka, long bpo1, long bpo2) {}

    /** Returns the prices without the parties' word. */
    BlobPrices(long chainId) {
        this(chainId, Optional::empty, false);
    }

    /** Returns the price in a block; empty if several remain possible. */
    Optional<BigInteger> of(BlockHeader header) {
        return of(header, List.of());
    }

    /** Returns the price in the block after this one, if no fork comes; empty if several remain possible. */
    Optional<BigInteger> after(BlockHeader header) {
        return has(header, "excessBlobGas")
                ? agreed(header, schedule -> price(nextExcess(header, schedule), schedule))
                : Optional.of(BigInteger.ZERO);
    }

    /** Returns which share of its room for blobs a block has used; empty if several remain possible. */
    Optional<Double> usedRatio(BlockHeader header) {
        double used =
                HeaderJson.number(header, "blobGasUsed").orElse(BigInteger.ZERO).doubleValue();
        return agreed(header, schedule -> used / (schedule.max() * GAS_PER_BLOB));
    }

    private <T> Optional<T> agreed(BlockHeader header, Function<BlobSchedule, T> value) {
        List<T> values = schedules(header).stream().map(value).distinct().toList();
        return Optional.of(values.getFirst()).filter(_ -> values.size() == 1);
    }

    /** Headers of Prague and Osaka look alike. On an unknown chain the newer rules count, as they do for calls. */
    private BigInteger nextExcess(BlockHeader header, BlobSchedule schedule) {
        BigInteger excess = HeaderJson.number(header, "excessBlobGas").orElseThrow();
        BigInteger used = HeaderJson.number(header, "blobGasUsed").orElseThrow();
        BigInteger beyondTarget = excess.add(used).subtract(BigInteger.valueOf(schedule.target() * GAS_PER_BLOB));
        BigInteger reserve =
                HeaderJson.number(header, "baseFeePerGas").orElseThrow().multiply(BigInteger.valueOf(BLOB_BASE_COST));
        long osaka = Optional.ofNullable(FORK_TIMES.get(chainId))
                .map(ForkTimes::osaka)
                .orElse(0L);
        boolean isBelowReserve = has(header, "requestsHash")
                && header.time().getEpochSecond() >= osaka
                && price(excess, schedule)
                                .multiply(BigInteger.valueOf(GAS_PER_BLOB))
                                .compareTo(reserve)
                        < 0;
        if (beyondTarget.signum() < 0 || !isBelowReserve) {
            return beyondTarget.max(BigInteger.ZERO);
        }
        return excess.add(used.multiply(BigInteger.valueOf((long) schedule.max() - schedule.target()))
                .divide(BigInteger.valueOf(schedule.max())));
    }

    /**
     * Returns the price in a block, given the prices that a node states for it. It is empty if the node contradicts the header,
     * as it does after a fork that this release does not know, or if several prices remain possible.
     */
    Optional<BigInteger> of(BlockHeader header, List<JsonNode> sent) {
        List<BigInteger> fitting = possible(header).stream()
                .filter(price -> sent.stream().map(BlobPrices::statedPrice).allMatch(Optional.of(price)::equals))
                .toList();
        return fitting.size() == 1 ? Optional.of(fitting.getFirst()) : Optional.empty();
    }

    /** Returns what a node states for the next block; empty if it is above {@link #maxNext}. */
    Optional<BigInteger> next(BlockHeader header, JsonNode sent) {
        return statedPrice(sent).filter(price -> price.compareTo(maxNext(header)) <= 0);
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
                .map(excess -> schedules(header).stream()
                        .map(schedule -> price(excess, schedule))
                        .distinct()
                        .toList())
                .orElse(List.of(BigInteger.ZERO));
    }

    /** Returns the schedules that a block can have. */
    private List<BlobSchedule> schedules(BlockHeader header) {
        List<BlobSchedule> known = knownSchedules(header);
        return stated.get()
                .filter(blobs -> blobs.since() <= header.time().getEpochSecond())
                .map(StatedChain.Blobs::schedule)
                .filter(BlobPrices::isUsable)
                .map(one -> trustsParties || known.contains(one)
                        ? List.of(one)
                        : Stream.concat(known.stream(), Stream.of(one)).toList())
                .orElse(known);
    }

    /** With a smaller fraction than any fork has had, the series of a price would not end in time. */
    private static boolean isUsable(BlobSchedule schedule) {
        return schedule.target() > 0
                && schedule.max() >= schedule.target()
                && schedule.baseFeeUpdateFraction() >= CANCUN.baseFeeUpdateFraction();
    }

    /** The header's fields count before its time, since development chains take mainnet's id with other rules. */
    private List<BlobSchedule> knownSchedules(BlockHeader header) {
        ForkTimes forks = FORK_TIMES.get(chainId);
        if (forks == null) {
            return List.of(CANCUN, PRAGUE, BPO1, BPO2);
        }
        if (!has(header, "requestsHash")) {
            return List.of(CANCUN);
        }
        long time = header.time().getEpochSecond();
        if (has(header, "blockAccessListHash") || time >= forks.bpo2()) {
            return List.of(BPO2);
        }
        return List.of(time >= forks.bpo1() ? BPO1 : PRAGUE);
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
    private static BigInteger price(BigInteger excess, BlobSchedule schedule) {
        BigInteger numerator = excess.min(MAX_EXCESS);
        BigInteger denominator = BigInteger.valueOf(schedule.baseFeeUpdateFraction());
        BigInteger sum = BigInteger.ZERO;
        BigInteger term = denominator;
        for (long i = 1; term.signum() > 0; i++) {
            sum = sum.add(term);
            term = term.multiply(numerator).divide(denominator.multiply(BigInteger.valueOf(i)));
        }
        return sum.divide(denominator);
    }
}
