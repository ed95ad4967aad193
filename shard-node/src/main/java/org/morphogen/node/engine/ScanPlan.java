package org.morphogen.node.engine;

/**
 * The instructions that the C code scans with, and how it gets rows from memory. All plans compute the same
 * rows.
 */
enum ScanPlan {
    /** AVX-512 with GFNI; prefetches into the second-level cache. */
    GFNI_SECOND_CACHE(0, "prefetching into the L2 cache"),
    /** AVX-512 with GFNI; prefetches into the first-level cache, which some processors do faster. */
    GFNI_FIRST_CACHE(1, "prefetching into the L1 cache"),
    /** AVX2, for processors without these instructions; reads rows in their order. */
    AVX2_ONE_STREAM(2, "reading in order"),
    /** AVX2; reads at four places side by side for up to eight keys, which some processors do much faster. */
    AVX2_FOUR_STREAMS(3, "reading at four places at once");

    /** The plan's index in {@code PLANS} of {@code src/main/c/scan.c}. */
    private final int index;

    private final String text;

    ScanPlan(int index, String text) {
        this.index = index;
        this.text = text;
    }

    int index() {
        return index;
    }

    /** Returns the words for this plan in a log. */
    String text() {
        return text;
    }
}
