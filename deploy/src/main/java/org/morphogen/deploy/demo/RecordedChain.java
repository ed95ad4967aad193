package org.morphogen.deploy.demo;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.genesis.RecordedBalances;
import org.morphogen.deploy.genesis.RecordedBlocks;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * The demo's chain if no live execution client is used: blocks that were recorded before and come with this program.
 * Immutable.
 */
final class RecordedChain implements DemoChain {
    private static final int CHANGED = 3;

    /** Contract and receiver as {@code deploy/genesis/record.mjs} has made them. */
    private static final DemoToken TOKEN = new DemoToken(
            "0x0054f2d756b45571888c4877a833f6acfc5c500d", "0x00000000000000000000000000000000000ace01", 0);

    private final Path file;
    private final RecordedBalances recorded;
    private final Map<String, BigInteger> genesis;
    private final List<String> changed;

    /** Writes the recorded blocks to a file in this folder; fails with STORAGE_FAILED if that is not possible. */
    RecordedChain(Path folder) {
        this.file = folder.resolve("blocks.jsonl");
        try {
            RecordedBlocks.write(file);
            this.recorded = RecordedBalances.read();
            this.genesis = MainnetGenesis.balances();
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot write into " + folder + ".")
                    .causedBy(e);
        }
        long middle = (base().number() + last()) / 2;
        this.changed = recorded.touched().stream()
                .filter(address -> recorded.after(middle, address).isPresent())
                .filter(address -> !recorded.after(middle, address).equals(recorded.after(last(), address)))
                .limit(CHANGED)
                .toList();
    }

    @Override
    public BlockInfo base() {
        return RecordedBlocks.BASE;
    }

    @Override
    public long last() {
        return RecordedBlocks.LAST;
    }

    @Override
    public long head() {
        return last();
    }

    @Override
    public String setting() {
        return "blockFile: \"" + file + "\"";
    }

    @Override
    public String description() {
        return (last() - base().number()) + " blocks recorded from an execution client";
    }

    @Override
    public Optional<LiveNode> node() {
        return Optional.empty();
    }

    @Override
    public void begin() {
        // Does nothing, because all blocks exist already.
    }

    @Override
    public String watched() {
        return changed.getLast();
    }

    @Override
    public List<String> changed() {
        return changed;
    }

    @Override
    public Optional<BigInteger> balance(String address, long block) {
        return recorded.after(block, address).or(() -> Optional.ofNullable(genesis.get(address)));
    }

    @Override
    public DemoToken token() {
        return TOKEN;
    }

    @Override
    public Bytes32 word(String contract, Bytes32 slot, long block) {
        return recorded.wordAfter(block, contract, slot);
    }

    @Override
    public HeaderSource headers() {
        return RecordedBlocks.headers();
    }

    @Override
    public void requireHealthy() {
        // Does nothing, because recorded blocks cannot fail.
    }

    @Override
    public void close() {
        // Does nothing, because the demo deletes the file of blocks with its folder.
    }
}
