package org.morphogen.gateway.blocks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * The headers of the chain that ends in a given block: each is taken only if its child names its hash. The newest come from the
 * parties, and older ones from the upstream. Thread-safe.
 */
public final class HeaderChain {
    /** All that the parties keep, and room for those that come while they are walked. */
    private static final int MAX_HEADERS = PartyHistory.MAX_BLOCKS + 2048;

    private static final int MAX_NUMBERS = 1 << 16;
    /** A year and a half of mainnet. */
    private static final int MAX_SKIPS = 1 << 16;
    /** Up to here, a source of headers is not asked. */
    private static final int SHORT_WALK = 4 * BlockRange.ALIGNED;

    private final Recent<Bytes32, BlockHeader> headers = new Recent<>(MAX_HEADERS);
    /** Leads from the last block of an aligned range to that of the range before, so that a long way is walked once. */
    private final Recent<Bytes32, Bytes32> skips = new Recent<>(MAX_SKIPS);

    /** Outlasts the headers, so that the search for a hash is not repeated. */
    private final Recent<Bytes32, Long> numbers = new Recent<>(MAX_NUMBERS);

    private final Optional<PartyHistory> parties;
    private final Optional<Upstream> upstream;
    private final Anchors anchors;
    private final boolean isCovered;

    /** Tells the hashes of old blocks, if the user trusts somebody who knows them. */
    public interface Anchors {
        Optional<Bytes32> hashOf(long number) throws InterruptedException;
    }

    private record Link(long number, Bytes32 hash) {}

    public HeaderChain(Optional<Upstream> upstream, Anchors anchors) {
        this(Optional.empty(), upstream, anchors, false);
    }

    /** @param isCovered whether there is cover traffic, under which no request fetches anything */
    public HeaderChain(
            Optional<PartyHistory> parties, Optional<Upstream> upstream, Anchors anchors, boolean isCovered) {
        this.isCovered = isCovered;
        this.parties = parties;
        this.upstream = upstream;
        this.anchors = anchors;
    }

    /** Returns whether requests get only the headers and blocks that are followed anyway. */
    public boolean isCovered() {
        return isCovered;
    }

    public void add(BlockHeader header) {
        headers.add(header.block().hash(), header);
        numbers.add(header.block().hash(), header.block().number());
    }

    /** Returns a header that is at hand, whether its block is on the chain or not. */
    public Optional<BlockHeader> known(Bytes32 hash) {
        return headers.find(hash);
    }

    /** Returns a block's header and those before it, newest first, as far as they are at hand. Asks nobody. */
    public Stream<BlockHeader> knownFrom(Bytes32 hash) {
        return Stream.iterate(known(hash), Optional::isPresent, child -> child.flatMap(one -> known(one.parentHash())))
                .flatMap(Optional::stream);
    }

    /** Returns whether the headers at hand lead from a block to an earlier one. */
    public boolean links(BlockInfo later, BlockInfo earlier) {
        return knownFrom(later.hash())
                .takeWhile(header -> header.block().number() >= earlier.number())
                .anyMatch(header -> header.block().equals(earlier));
    }

    /**
     * Returns the number of the block with a hash, which may be off the chain. Fetches aligned ranges of headers, back to the one
     * with that block or with the oldest: asking for the hash would point at the block.
     */
    public Optional<Long> search(BlockInfo newest, Bytes32 hash, long oldest) throws InterruptedException {
        Link at = new Link(newest.number(), newest.hash());
        while (numbers.find(hash).isEmpty() && at.number() >= oldest) {
            at = endOfRangeBefore(at);
        }
        return numbers.find(hash);
    }

    private Link endOfRangeBefore(Link from) throws InterruptedException {
        long end = BlockRange.around(from.number(), from.number()).first() - 1;
        Optional<Bytes32> skip = skips.find(from.hash());
        if (skip.isPresent()) {
            return new Link(end, skip.get());
        }
        Link at = from;
        while (at.number() > end) {
            at = new Link(at.number() - 1, fetch(at).parentHash());
        }
        if (from.number() - end == BlockRange.ALIGNED) {
            skips.add(from.hash(), at.hash());
        }
        return at;
    }

    /** Returns a block's header; empty if neither the parties nor the upstream have it. */
    public Optional<BlockHeader> header(BlockInfo block) throws InterruptedException {
        Optional<BlockHeader> header = known(block.hash());
        if (header.isEmpty() && upstream.isPresent()) {
            header = upstream.get().awaitHeader(block.hash());
            header.ifPresent(this::add);
        }
        if (header.isPresent() && !header.get().block().equals(block)) {
            throw RpcError.failed("Both parties state another state root or number for block " + block.number()
                    + " than its header. Trust neither, and inform both operators.");
        }
        return header;
    }

    /** Returns whether a block is within reach of a walk of this length, or of the source of headers. */
    public boolean reaches(BlockInfo newest, long number, long mostBlocks) throws InterruptedException {
        return newest.number() - number <= mostBlocks || anchor(newest, number).isPresent();
    }

    /** Returns the header of a block of the chain. */
    public BlockHeader header(BlockInfo newest, long number) throws InterruptedException {
        return headers(newest, new BlockRange(number, number)).getFirst();
    }

    /** Returns the headers of blocks of the chain, oldest first. */
    public List<BlockHeader> headers(BlockInfo newest, BlockRange range) throws InterruptedException {
        List<BlockHeader> found = new ArrayList<>();
        Link at = new Link(newest.number(), newest.hash());
        if (newest.number() - range.last() > SHORT_WALK) {
            at = anchor(newest, range.last()).orElse(at);
        }
        Link rangeEnd = at;
        while (at.number() >= range.first()) {
            boolean isRangeEnd = (at.number() + 1) % BlockRange.ALIGNED == 0;
            if (isRangeEnd && rangeEnd.number() == at.number() + BlockRange.ALIGNED) {
                skips.add(rangeEnd.hash(), at.hash());
            }
            rangeEnd = isRangeEnd ? at : rangeEnd;
            Optional<Bytes32> skip = skips.find(at.hash());
            if (skip.isPresent() && at.number() - BlockRange.ALIGNED >= range.last()) {
                at = new Link(at.number() - BlockRange.ALIGNED, skip.get());
                continue;
            }
            if (!isCovered && known(at.hash()).isEmpty() && newest.number() - at.number() < PartyBlocks.MAX_SUFFIX) {
                fetchFromParties(newest, newest.number() - PartyBlocks.MAX_SUFFIX + 1);
            }
            BlockHeader header = fetch(at);
            if (range.contains(at.number())) {
                found.add(header);
            }
            at = new Link(at.number() - 1, header.parentHash());
        }
        return found.reversed();
    }

    /** Fetches the headers that are not at hand from this number on, as far as parties that serve blocks have them. */
    synchronized void fetchFromParties(BlockInfo newest, long first) {
        Optional<BlockHeader> oldest = knownFrom(newest.hash())
                .takeWhile(header -> header.block().number() >= first)
                .reduce((_, earlier) -> earlier)
                .filter(header -> header.block().number() > Math.max(0, first));
        if (oldest.isPresent() && parties.isPresent() && parties.get().chain().servesBlocks()) {
            parties.get()
                    .ancestors(oldest.get(), (int) (oldest.get().block().number() - first))
                    .forEach(this::add);
        }
    }

    /** Returns the number of a block whose header was at hand, on the chain or not. Asks nobody. */
    public Optional<Long> numberOf(Bytes32 hash) {
        return numbers.find(hash);
    }

    private Optional<Link> anchor(BlockInfo newest, long number) throws InterruptedException {
        long end = BlockRange.around(number, newest.number()).last();
        return anchors.hashOf(end).map(hash -> new Link(end, hash));
    }

    /** Returns the error for history that cover traffic does not bring. */
    public static RpcError notAtHand(String what) {
        return RpcError.failed(
                what + " With --cover, no block is fetched for a request: at hand are those since 20 before the"
                        + " start, and the last 128 at most. A gateway without --cover has more, and shows the parties when you ask.");
    }

    private BlockHeader fetch(Link link) throws InterruptedException {
        Optional<BlockHeader> header = known(link.hash());
        if (header.isEmpty() && isCovered) {
            throw notAtHand("The header of block " + link.number() + " is not at hand.");
        }
        if (header.isEmpty()) {
            Upstream node = upstream.orElseThrow(() -> RpcError.failed("The parties do not serve the header of block "
                    + link.number() + ". Start the gateway with --upstream URL."));
            BlockRange range = BlockRange.around(link.number(), link.number());
            List<Long> numbers =
                    LongStream.rangeClosed(range.first(), range.last()).boxed().toList();
            Upstream.forAll(numbers, node::header).forEach(one -> one.ifPresent(this::add));
            // The upstream may be on another branch, and still have this one.
            header = known(link.hash()).isPresent() ? known(link.hash()) : node.header(link.hash());
            header.ifPresent(this::add);
        }
        return header.filter(one -> one.block().number() == link.number())
                .orElseThrow(() -> Upstream.lacks(link.number()));
    }
}
