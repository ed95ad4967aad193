package org.morphogen.client.internal.state;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.client.proof.UnfinishedCodes.NONE;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.client.proof.UnfinishedCodes;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

class PagePoolTest {
    private static final byte[] PAGE = new byte[StateReaderSettings.PAGE_BYTES];
    private static final List<List<byte[]>> ONE_PAGE = List.of(List.of(PAGE));

    /** Returns the hash of a code of this many full pages of zeros. */
    private static Bytes32 hashOf(int pages) {
        return Keccak256.of(new byte[pages * PAGE.length]);
    }

    /** A stranger has planted a page before the real page 2, and full ones after the code's end. */
    private static PagePool.Joined fetch(int pages, UnfinishedCodes earlier) {
        byte[] planted = Arrays.copyOf(new byte[] {1}, PAGE.length);
        PagePool pool = new PagePool(List.of(hashOf(pages)), 1, 33, Optional.of(earlier));
        return pool.join(pool.keys().stream()
                .map(key ->
                        new FoundItems(true, false, key[key.length - 1] == 2 ? List.of(planted, PAGE) : List.of(PAGE)))
                .toList());
    }

    @Test
    void plantedPagesNeitherSpoilACodeNorCostAWave() {
        assertThat(fetch(5, NONE).codes()).containsOnlyKeys(hashOf(5));
        assertThat(fetch(20, fetch(20, NONE).unfinished()).codes()).containsOnlyKeys(hashOf(20));
    }

    @Test
    void theSeventeenthCodeEvictsTheFirst() {
        UnfinishedCodes kept = NONE;
        for (int pages = 14; pages <= 30; pages++) {
            kept = fetch(pages, kept).unfinished();
        }

        assertThat(kept.pagesOf(hashOf(14))).isEmpty();
        assertThat(kept.pagesOf(hashOf(15))).hasSize(13);
    }

    @Test
    void overlappingWavesKeepEachOthersPagesAndBringNoDroppedOnesBack() {
        UnfinishedCodes first = NONE.with(hashOf(1), ONE_PAGE);
        UnfinishedCodes both = first.merge(NONE, NONE.with(hashOf(2), ONE_PAGE));
        UnfinishedCodes late = both.merge(first, NONE).merge(first, first.with(hashOf(1), nCopies(2, List.of(PAGE))));

        assertThat(both.pagesOf(hashOf(1))).hasSize(1);
        assertThat(late.pagesOf(hashOf(1))).isEmpty();
        assertThat(late.pagesOf(hashOf(2))).hasSize(1);
    }
}
