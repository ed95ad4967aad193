package org.morphogen.gateway.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.morphogen.gateway.blocks.BlockRange;

/**
 * The logs of contracts in blocks that no reorg can change, by aligned sections. Of each it has a beginning, and it forgets the
 * sections that came first. Thread-safe.
 */
final class LogCache {
    /** Nine days of mainnet. The upstream learns the bounds of a request no more exactly than this. */
    static final long SECTION_BLOCKS = 1 << 16;

    static final long MAX_BYTES = Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8);

    /** All logs of a contract from some block up to the last. */
    record Page(long last, List<PublicLog> logs) {
        List<PublicLog> between(long from, long to) {
            return logs.stream()
                    .filter(log -> from <= log.number() && log.number() <= to)
                    .toList();
        }
    }

    private record Key(LogContract contract, long first) {}

    private final SequencedMap<Key, Page> sections = new LinkedHashMap<>();
    private long bytes;

    /** Returns where the section with this block begins, as far as the contract existed. */
    static long startOf(LogContract contract, long number) {
        return Math.max(contract.firstBlock(), number - number % SECTION_BLOCKS);
    }

    static long endOf(long number) {
        return number | (SECTION_BLOCKS - 1);
    }

    /** Returns the logs from a block on, as far as its section has them. */
    synchronized Optional<Page> from(LogContract contract, long first) {
        return Optional.ofNullable(sections.get(new Key(contract, startOf(contract, first))))
                .filter(section -> section.last() >= first)
                .map(section -> new Page(section.last(), section.between(first, section.last())));
    }

    /** Keeps the logs that a page has in these blocks, where they begin or continue a section. */
    synchronized void add(LogContract contract, BlockRange range, Page page) {
        for (long first = range.first(); first <= range.last(); first = endOf(first) + 1) {
            Key key = new Key(contract, startOf(contract, first));
            Page before = sections.getOrDefault(key, new Page(key.first() - 1, List.of()));
            if (before.last() + 1 == first) {
                long last = Math.min(endOf(first), range.last());
                List<PublicLog> more = page.between(first, last);
                sections.put(
                        key,
                        new Page(
                                last,
                                Stream.concat(before.logs().stream(), more.stream())
                                        .toList()));
                bytes += PublicLog.bytesOf(more);
            }
        }
        while (bytes > MAX_BYTES) {
            bytes -= PublicLog.bytesOf(
                    Objects.requireNonNull(sections.pollFirstEntry()).getValue().logs());
        }
    }

    /** Forgets everything if the chain no longer has all its blocks, as when a test chain begins anew. */
    synchronized void forgetIfBeyond(long latest) {
        if (sections.values().stream().anyMatch(section -> section.last() > latest)) {
            sections.clear();
            bytes = 0;
        }
    }
}
