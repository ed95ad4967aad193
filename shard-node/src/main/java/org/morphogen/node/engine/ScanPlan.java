package org.morphogen.node.engine;

import java.util.List;
import java.util.stream.Stream;

/**
 * The instructions that the C code scans with, and how it gets rows from memory. All plans compute the same
 * rows. For each processor, the fastest come first.
 */
enum ScanPlan {
    /** AVX-512 with GFNI; prefetches into the second-level cache. */
    GFNI_SECOND_CACHE(0, "prefetching into the L2 cache"),
    /** AVX-512 with GFNI; prefetches into the first-level cache, which some processors do faster. */
    GFNI_FIRST_CACHE(1, "prefetching into the L1 cache"),
    /** AVX2, for processors without these instructions; reads rows in their order. */
    AVX2_ONE_STREAM(2, "reading in order"),
    /** AVX2; reads at four places side by side for up to eight keys, which some processors do much faster. */
    AVX2_FOUR_STREAMS(3, "reading at four places at once"),
    /** Vectors of 16 bytes, for x86-64 without AVX2. */
    SSSE3(4, "using SSSE3"),
    /** NEON with the three-way XOR of ARMv8.2, which some processors have only on one of their vector units. */
    NEON_EOR3(5, "using EOR3"),
    NEON(6, "using plain NEON");

    /** The plan's index in {@code PLANS} of {@code src/main/c/scan.c}. */
    private final int index;

    private final String text;

    ScanPlan(int index, String text) {
        this.index = index;
        this.text = text;
    }

    /** Returns the plans whose bits are set. */
    static List<ScanPlan> in(int bits) {
        return Stream.of(values()).filter(plan -> (bits >> plan.index & 1) != 0).toList();
    }

    int index() {
        return index;
    }

    /** Returns the words for this plan in a log. */
    String text() {
        return text;
    }
}
