package org.morphogen.coordinator.following.epoch;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/**
 * A made-up chain that grows, reorganises and fails on request, and a feed of it for any number of followers. The
 * changes of a block depend only on the seed, its branch and its number. Thread-safe.
 */
final class FakeChain implements BlockFeed {
    private final BlockInfo base;
    private final List<AccountAddress> accounts;
    private final long seed;
    private final List<BlockChanges> blocks = new ArrayList<>();
    private int branch;
    private int returnedBlocks;
    private int newAccounts = 1;
    private boolean switched;
    private OptionalLong newestMade = OptionalLong.empty();
    private Optional<MorphogenException> failure = Optional.empty();

    /** @param accounts accounts in the state of the base block */
    FakeChain(BlockInfo base, List<AccountAddress> accounts, long seed) {
        this.base = base;
        this.accounts = List.copyOf(accounts);
        this.seed = seed;
    }

    /** Adds blocks. */
    synchronized void grow(int count) {
        for (int i = 0; i < count; i++) {
            blocks.add(next());
        }
        notifyAll();
    }

    /** Adds a block that creates this many new accounts. */
    synchronized void flood(int count) {
        newAccounts = count;
        grow(1);
        newAccounts = 1;
    }

    /** Removes the newest blocks and adds others. */
    synchronized void reorganise(int undone, int count) {
        blocks.subList(blocks.size() - undone, blocks.size()).clear();
        branch++;
        grow(count);
    }

    /** Becomes another chain, which does not have the base block. */
    synchronized void switchChain() {
        switched = true;
        notifyAll();
    }

    /** Sets the time at which the newest block was made, in seconds since 1970. */
    synchronized void newestMade(long seconds) {
        newestMade = OptionalLong.of(seconds);
        notifyAll();
    }

    /** Makes every request fail until {@link #recover}. */
    synchronized void fail(String why) {
        failure = Optional.of(FailureReason.UNAVAILABLE.because(why));
    }

    synchronized void recover() {
        failure = Optional.empty();
        notifyAll();
    }

    /** How many blocks the feed has returned. */
    synchronized int returnedBlocks() {
        return returnedBlocks;
    }

    synchronized List<BlockChanges> blocks() {
        return List.copyOf(blocks);
    }

    synchronized BlockInfo head() {
        return blocks.isEmpty() ? base : blocks.getLast().block();
    }

    @Override
    public synchronized FeedStep next(List<BlockInfo> applied, ChangeScope wanted, Duration wait)
            throws InterruptedException {
        long untilNanos = System.nanoTime() + wait.toNanos();
        while (true) {
            if (failure.isPresent()) {
                throw FailureReason.UNAVAILABLE.because(
                        String.valueOf(failure.get().getMessage()));
            }
            FeedStep step = step(applied);
            long leftMillis = (untilNanos - System.nanoTime()) / 1_000_000;
            if (!(step instanceof FeedStep.Nothing) || leftMillis <= 0) {
                returnedBlocks += step instanceof FeedStep.Append ? 1 : 0;
                return step;
            }
            wait(leftMillis);
        }
    }

    private FeedStep step(List<BlockInfo> applied) {
        for (BlockInfo block : applied.reversed()) {
            Optional<Integer> after = after(block);
            if (after.isPresent() && !block.equals(applied.getLast())) {
                return new FeedStep.Undo(block);
            }
            if (after.isPresent()) {
                return after.get() < blocks.size()
                        ? new FeedStep.Append(blocks.get(after.get()))
                        : new FeedStep.Nothing(newestMade);
            }
        }
        return new FeedStep.TooDeep("none of the applied blocks is on the chain");
    }

    /** Index of the block that follows this one; empty if this one is not on the chain. */
    private Optional<Integer> after(BlockInfo block) {
        if (switched) {
            return Optional.empty();
        }
        if (block.equals(base)) {
            return Optional.of(0);
        }
        int place = Math.toIntExact(block.number() - base.number() - 1);
        boolean there =
                place >= 0 && place < blocks.size() && blocks.get(place).block().equals(block);
        return there ? Optional.of(place + 1) : Optional.empty();
    }

    @Override
    public void close() {}

    private BlockChanges next() {
        BlockInfo parent = head();
        long number = parent.number() + 1;
        BlockInfo block = new BlockInfo(number, word(1, number), word(2, number));
        Random random = new Random(seed * 1_000_003 + branch * 10_007L + number);
        Map<AccountAddress, Optional<AccountValue>> changes = new TreeMap<>();
        for (int i = 0; i < 4; i++) {
            changes.put(accounts.get(random.nextInt(accounts.size())), value(random));
        }
        for (int i = 0; i < newAccounts; i++) {
            changes.put(newAddress(random), value(random));
        }
        if (number % 3 == 0) {
            changes.put(accounts.get(random.nextInt(accounts.size())), Optional.empty());
        }
        List<AccountChange> ordered = new ArrayList<>();
        changes.forEach((address, value) -> ordered.add(new AccountChange(address, value)));
        return new BlockChanges(block, parent.hash(), ordered, List.of(), List.of());
    }

    private Bytes32 word(int kind, long number) {
        return Bytes32.parse("%016x%016x%016x%016x".formatted(seed, kind, branch, number));
    }

    /** A random code for one account in four, the empty code for the others. */
    private static Bytes32 code(Random random) {
        byte[] code = new byte[Bytes32.LENGTH];
        random.nextBytes(code);
        return random.nextInt(4) == 0 ? Bytes32.of(code) : AccountLeaf.NO_CODE;
    }

    private static Optional<AccountValue> value(Random random) {
        return Optional.of(new AccountValue(new BigInteger(80, random), random.nextInt(1000), code(random)));
    }

    private static AccountAddress newAddress(Random random) {
        byte[] bytes = new byte[AccountAddress.LENGTH];
        random.nextBytes(bytes);
        return AccountAddress.of(bytes);
    }
}
