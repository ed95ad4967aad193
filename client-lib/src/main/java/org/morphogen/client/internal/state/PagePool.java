package org.morphogen.client.internal.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.client.proof.UnfinishedCodes;
import org.morphogen.hash.Bytes32;

/** Divides a fixed number of page lookups evenly among some codes, and joins what they find. Secret; immutable. */
public final class PagePool {
    /** Enough for any code from before Amsterdam. */
    public static final int PAGES_PER_PLACE = 13;

    private final List<Bytes32> wanted;
    private final int size;
    private final int maxPages;
    private final UnfinishedCodes earlier;

    /** What became of the wanted codes. One that is neither joined, invalid nor too long waits for another wave. */
    public record Joined(
            Map<Bytes32, byte[]> codes, Set<Bytes32> invalid, Set<Bytes32> tooLong, UnfinishedCodes unfinished) {
        @Override
        public String toString() {
            return "Joined[hidden]";
        }
    }

    /**
     * @param wanted the hashes of up to {@code places} codes
     * @param maxPages the pages of the longest code
     * @param unfinished empty if the caller hands no pages on, so that each place must hold the longest code
     */
    public PagePool(List<Bytes32> wanted, int places, int maxPages, Optional<UnfinishedCodes> unfinished) {
        this.wanted = List.copyOf(wanted);
        this.size = places * (unfinished.isPresent() ? PAGES_PER_PLACE : maxPages);
        this.maxPages = maxPages;
        this.earlier = unfinished.orElse(UnfinishedCodes.NONE);
    }

    /** Returns the keys to look up. Random ones fill the pool, so their number does not depend on the codes. */
    public List<byte[]> keys() {
        Stream<byte[]> real =
                wanted.stream().flatMap(hash -> shareOf(hash).mapToObj(page -> CodeTable.key(hash, page)));
        return Stream.concat(real, Stream.generate(TrieRoundTrips::randomKey))
                .limit(size)
                .toList();
    }

    /** Takes what was found under each of the {@link #keys}. */
    public Joined join(List<FoundItems> found) {
        Map<Bytes32, byte[]> codes = new HashMap<>();
        Set<Bytes32> invalid = new HashSet<>();
        Set<Bytes32> tooLong = new HashSet<>();
        // Codes that end here must make room before another is evicted.
        UnfinishedCodes unfinished = earlier;
        for (Bytes32 hash : wanted) {
            unfinished = unfinished.with(hash, List.of());
        }
        int next = 0;
        for (Bytes32 hash : wanted) {
            List<FoundItems> share =
                    found.subList(next, next + (int) shareOf(hash).count());
            next += share.size();
            Optional<byte[]> code = CodeTable.join(hash, pagesOf(hash, share.stream()));
            List<List<byte[]>> certain = pagesOf(hash, share.stream().takeWhile(page -> !page.misfit()));
            if (code.isPresent()) {
                codes.put(hash, code.get());
            } else if (!certain.stream().allMatch(page -> page.stream().anyMatch(CodeTable::isFull))) {
                invalid.add(hash);
            } else if (certain.size() >= maxPages) {
                tooLong.add(hash);
            } else {
                unfinished = unfinished.with(hash, certain);
            }
        }
        return new Joined(codes, invalid, tooLong, unfinished);
    }

    private IntStream shareOf(Bytes32 hash) {
        int first = earlier.pagesOf(hash).size();
        return IntStream.range(first, Math.min(maxPages, first + size / wanted.size()));
    }

    private List<List<byte[]>> pagesOf(Bytes32 hash, Stream<FoundItems> added) {
        return Stream.concat(earlier.pagesOf(hash).stream(), added.map(FoundItems::contents))
                .toList();
    }
}
