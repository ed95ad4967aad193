package org.morphogen.client.party;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.morphogen.client.party.FakeTable.Entry;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Consecutive epochs of one snapshot, oldest first. All accounts have different nonces in each epoch, so that answers
 * from two epochs or forks do not add up to a valid row. Immutable.
 */
public record FakeChain(List<FakeEpoch> states) {
    public FakeChain {
        states = List.copyOf(states);
    }

    /** An epoch with the keys without a row after its block, and the snapshot from which its state is derived. */
    public record FakeEpoch(Epoch epoch, Overflow overflow, FakeSnapshot snapshot) {
        /** Returns the tables after the epoch's block. */
        public FakeSnapshot state() {
            long salt = ByteBuffer.wrap(epoch.digest().bytes()).getLong();
            return epoch.number() == 0 ? snapshot : snapshot.changed(salt);
        }
    }

    /** Returns a chain with only the snapshot's epoch. */
    public static FakeChain of(FakeSnapshot snapshot) {
        Epoch base = Epoch.base(0, snapshot.digest(), snapshot.manifest().block());
        return new FakeChain(List.of(new FakeEpoch(base, Overflow.EMPTY, snapshot)));
    }

    /**
     * Returns the chain with {@code count} more epochs, which depend only on the seed. Different seeds create a fork.
     */
    public FakeChain grow(int count, long seed) {
        Random random = new Random(seed);
        FakeChain grown = this;
        for (int i = 0; i < count; i++) {
            grown = grown.next(grown.head().overflow(), random);
        }
        return grown;
    }

    /** Returns the chain with one more epoch, after which these entries of a table have no row. */
    public FakeChain withoutRows(String tableName, List<Entry> entries, long seed) {
        FakeTable table = head().snapshot().table(tableName);
        List<OverflowEntry> unplaced = new ArrayList<>();
        for (Entry entry : entries) {
            byte[] row = new byte[table.schema().rowBytes()];
            table.encode(entry, row, 0);
            unplaced.add(OverflowEntry.of(
                    tableName, table.addressing().row(0, entry.key().secretBytes()), table.schema(), row));
        }
        return next(Overflow.of(unplaced).orElseThrow(), new Random(seed));
    }

    /** Returns the chain with one more epoch, which has this overflow and the same state root. */
    FakeChain withOverflow(Overflow overflow, long seed) {
        Random random = new Random(seed);
        return next(overflow, random32(random), head().epoch().block().stateRoot(), random);
    }

    /** Returns the chain with one more epoch, for this next block. */
    public FakeChain followedBy(BlockInfo block) {
        return next(head().overflow(), block.hash(), block.stateRoot(), new Random(block.number()));
    }

    private FakeChain next(Overflow overflow, Random random) {
        return next(overflow, random32(random), random32(random), random);
    }

    private FakeChain next(Overflow overflow, Bytes32 hash, Bytes32 stateRoot, Random random) {
        Epoch parent = head().epoch();
        BlockInfo block = new BlockInfo(parent.block().number() + 1, hash, stateRoot);
        List<FakeEpoch> grown = new ArrayList<>(states);
        grown.add(new FakeEpoch(
                new Epoch(parent.number() + 1, random32(random), block, overflow.digest()),
                overflow,
                head().snapshot()));
        return new FakeChain(grown);
    }

    /** Returns the chain without the epochs before this number. */
    public FakeChain from(long first) {
        return new FakeChain(
                states.stream().filter(state -> state.epoch().number() >= first).toList());
    }

    /** Returns the chain without the epochs after this number. */
    public FakeChain upTo(long last) {
        return new FakeChain(
                states.stream().filter(state -> state.epoch().number() <= last).toList());
    }

    public List<Epoch> epochs() {
        return states.stream().map(FakeEpoch::epoch).toList();
    }

    /** Returns the newest epoch. */
    public FakeEpoch head() {
        return states.getLast();
    }

    /** Returns the epoch with this number, if the chain has it. */
    public Optional<FakeEpoch> numbered(long number) {
        return states.stream().filter(state -> state.epoch().number() == number).findFirst();
    }

    private static Bytes32 random32(Random random) {
        byte[] bytes = new byte[Bytes32.LENGTH];
        random.nextBytes(bytes);
        return Bytes32.of(bytes);
    }
}
