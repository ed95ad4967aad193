package org.morphogen.gateway.head;

import java.io.Serial;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Asks the sources of headers which of the parties' blocks count. All of them must agree. Thread-safe. */
public final class HeaderTrust implements HeaderChain.Anchors {
    private final List<TrustedSource> sources;
    private final Map<TrustedSource, Long> newestNumbers = new ConcurrentHashMap<>();

    /** The parties are on another chain than a source, or lie. No block counts then. */
    static final class Conflict extends Exception {
        @Serial
        private static final long serialVersionUID = 1;

        Conflict(TrustedSource source, long number) {
            super("Both parties have another block " + number + " than " + source.name()
                    + ". After a reorg this passes; if it lasts, they follow another chain or lie.");
        }
    }

    public HeaderTrust(List<TrustedSource> sources) {
        this.sources = List.copyOf(sources);
    }

    public boolean hasSources() {
        return !sources.isEmpty();
    }

    /** Returns whose word answers are, as a part of a sentence. */
    public String whose() {
        return sources.isEmpty()
                ? "both parties, who could lie together"
                : sources.stream().map(TrustedSource::name).collect(Collectors.joining(" and "));
    }

    /** Returns what the user should know of how far the sources can be trusted; a sentence each. */
    public List<String> caveats() {
        return sources.stream().flatMap(source -> source.caveat().stream()).toList();
    }

    /** Returns why sources cannot be asked, by their names. */
    SequencedMap<String, String> problems() {
        SequencedMap<String, String> problems = new LinkedHashMap<>();
        sources.forEach(source -> source.problem().ifPresent(why -> problems.put(source.name(), why)));
        return problems;
    }

    /** Returns the highest block at which a source was when it was last asked; 0 without one. */
    long newestNumber() {
        return newestNumbers.values().stream().reduce(0L, Math::max);
    }

    /** Asks the sources how far they are, and fails unless all still have a block. One that fails does not hide the others. */
    void check(Optional<BlockInfo> block, HeaderChain chain) throws Conflict, InterruptedException {
        Optional<RpcError> failure = Optional.empty();
        for (TrustedSource source : sources) {
            try {
                BlockInfo newest = newestOf(source).info();
                if (block.isPresent() && !block.get().equals(newest) && !chain.links(newest, block.get())) {
                    var _ = require(source, block.get());
                }
            } catch (RpcError e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private TrustedSource.Block newestOf(TrustedSource source) throws InterruptedException {
        TrustedSource.Block newest = source.block("latest").orElseThrow(() -> lacks(source, "a block"));
        newestNumbers.put(source, newest.info().number());
        return newest;
    }

    /**
     * Returns the window up to the newest block that all sources have, with that block's time if they tell it. Fails with an
     * RpcError if one has none of these blocks.
     */
    Head vouched(List<BlockInfo> window) throws Conflict, InterruptedException {
        Map<TrustedSource, TrustedSource.Block> heads = new LinkedHashMap<>();
        List<BlockInfo> vouched = window;
        for (TrustedSource source : sources) {
            TrustedSource.Block head = newestOf(source);
            heads.put(source, head);
            vouched = vouched.stream()
                    .filter(block -> block.number() <= head.info().number())
                    .toList();
            if (vouched.isEmpty()) {
                throw lacks(
                        source,
                        "the parties' blocks; it is at block " + head.info().number());
            }
        }
        BlockInfo newest = vouched.getLast();
        Optional<Instant> time = Optional.empty();
        for (Map.Entry<TrustedSource, TrustedSource.Block> head : heads.entrySet()) {
            boolean isItsHead = head.getValue().info().equals(newest);
            TrustedSource.Block told = isItsHead ? head.getValue() : require(head.getKey(), newest);
            time = time.or(told::time);
        }
        return new Head(vouched, newest, time);
    }

    /** Fails unless headers link a block to one that was vouched for, or else all sources have it. */
    void requireAncestor(BlockInfo block, BlockInfo vouched, HeaderChain chain) throws Conflict, InterruptedException {
        if (block.equals(vouched) || chain.links(vouched, block)) {
            return;
        }
        for (TrustedSource source : sources) {
            var _ = require(source, block);
        }
    }

    private static TrustedSource.Block require(TrustedSource source, BlockInfo block)
            throws Conflict, InterruptedException {
        TrustedSource.Block told = source.block(Hex.of(block.number()))
                .orElseThrow(() -> lacks(source, "block " + block.number() + " of the parties"));
        if (!told.info().equals(block)) {
            throw new Conflict(source, block.number());
        }
        return told;
    }

    private static RpcError lacks(TrustedSource source, String what) {
        return RpcError.failed("The source of headers, " + source.name() + ", does not have " + what
                + ". Check that it is in sync, and on the parties' chain.");
    }

    /** Returns the first source's block with a tag. If it knows no safe block, as Helios does not, a finalized one is safe. */
    Optional<BlockInfo> tagged(BlockName.Tag tag) throws InterruptedException {
        Optional<TrustedSource.Block> block = sources.getFirst().block(tag.toString());
        return block.isEmpty() && tag == BlockName.Tag.SAFE
                ? tagged(BlockName.Tag.FINALIZED)
                : block.map(TrustedSource.Block::info);
    }

    @Override
    public Optional<Bytes32> hashOf(long number) throws InterruptedException {
        for (TrustedSource source : sources) {
            Optional<TrustedSource.Block> block = source.block(Hex.of(number));
            if (block.isPresent()) {
                return Optional.of(block.get().info().hash());
            }
        }
        return Optional.empty();
    }

    /** Returns the number of a block, if a source knows its hash. */
    public Optional<Long> numberOf(Bytes32 hash) {
        return sources.stream()
                .flatMap(source -> source.numberOf(hash).stream())
                .findFirst();
    }
}
