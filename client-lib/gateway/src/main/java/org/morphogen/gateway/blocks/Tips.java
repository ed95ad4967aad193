package org.morphogen.gateway.blocks;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** What transactions have paid beyond the base fee, summed up by the methods and defaults of geth's gas price oracle. */
final class Tips {
    /** A suggestion comes from so many of the newest blocks. */
    static final int BLOCKS = 20;

    private static final int LOWEST_OF_A_BLOCK = 3;
    private static final int PERCENTILE = 60;
    private static final BigInteger MIN_COUNTED = BigInteger.TWO;
    /** The least that geth puts into a block. It stands for a block without tips. */
    private static final BigInteger IDLE_TIP = BigInteger.valueOf(1_000_000);

    private static final BigInteger MAX_TIP = BigInteger.valueOf(500_000_000_000L);

    private record Paid(int index, BigInteger tip) {}

    private Tips() {}

    /** Returns the tip to suggest after these blocks. */
    static BigInteger suggested(List<BlockReceipts> blocks) {
        List<BigInteger> tips = blocks.stream()
                .flatMap(one -> lowest(one.block()).stream())
                .sorted()
                .toList();
        return tips.isEmpty()
                ? IDLE_TIP
                : tips.get((tips.size() - 1) * PERCENTILE / 100).min(MAX_TIP);
    }

    /** What a block's builder pays to itself says nothing of the market. */
    private static List<BigInteger> lowest(VerifiedBlock block) {
        String builder = HeaderJson.of(block.header()).path("miner").asText();
        List<BigInteger> lowest = ascending(block).stream()
                .filter(paid -> paid.tip().compareTo(MIN_COUNTED) >= 0
                        && !block.transactions().get(paid.index()).sender().equals(builder))
                .limit(LOWEST_OF_A_BLOCK)
                .map(Paid::tip)
                .toList();
        return lowest.isEmpty() ? List.of(IDLE_TIP) : lowest;
    }

    /** Returns the tips at ascending percentiles of a block's gas, as eth_feeHistory has them. */
    static List<BigInteger> rewards(BlockReceipts block, List<Double> percentiles) {
        List<Paid> paid = ascending(block.block());
        if (paid.isEmpty()) {
            return Collections.nCopies(percentiles.size(), BigInteger.ZERO);
        }
        double allGas = block.block().header().gasUsed().doubleValue();
        List<BigInteger> rewards = new ArrayList<>();
        int at = 0;
        long gas = block.gasUsed(paid.getFirst().index());
        for (double percentile : percentiles) {
            while (gas < (long) (allGas * percentile / 100) && at < paid.size() - 1) {
                at++;
                gas += block.gasUsed(paid.get(at).index());
            }
            rewards.add(paid.get(at).tip());
        }
        return rewards;
    }

    private static List<Paid> ascending(VerifiedBlock block) {
        BigInteger baseFee = HeaderJson.baseFee(block.header());
        return IntStream.range(0, block.transactions().size())
                .mapToObj(i ->
                        new Paid(i, block.transactions().get(i).tip(baseFee).max(BigInteger.ZERO)))
                .sorted(Comparator.comparing(Paid::tip))
                .toList();
    }
}
