package org.morphogen.node.carousel;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.util.List;
import java.util.stream.LongStream;
import org.morphogen.addressing.Lanes;

/** Knows which keys scan each stripe of a GPU's segment. That takes over a thousand hashes of public numbers, so it is cached. */
record StripeKeys(Lanes lanes, long firstRow, int rows) {
    private static final int MAX_BYTES = 16 << 20;
    private static final int OVERHEAD_BYTES = 200;
    private static final int ARRAY_BYTES = 24;

    private static final LoadingCache<StripeKeys, List<int[]>> CACHE = CacheBuilder.newBuilder()
            .maximumWeight(MAX_BYTES)
            .weigher((StripeKeys of, List<int[]> stripes) ->
                    OVERHEAD_BYTES + stripes.size() * (ARRAY_BYTES + of.lanes().lanes() * Integer.BYTES))
            .build(CacheLoader.from(StripeKeys::compute));

    /** Nobody may modify the arrays. */
    List<int[]> get() {
        return CACHE.getUnchecked(this);
    }

    private List<int[]> compute() {
        return LongStream.iterate(
                        firstRow, row -> row < firstRow + rows, row -> row + Lanes.stripeRows(lanes.rowBytes()))
                .mapToObj(lanes::keysOf)
                .toList();
    }
}
