package org.morphogen.gateway.state;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.head.Usage;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.state.PublicLeaves.WarmUp;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the list of public contracts in the clear, and keeps it current. What it reads depends on the list, the chain, whether the
 * wallet is in use and the blocks of its portfolios' bursts; never on what a call names or finds. Thread-safe.
 */
public final class PublicContracts {
    private static final Logger LOG = LoggerFactory.getLogger(PublicContracts.class);
    /** The code of so many contracts is in memory at once, as text for the EVM. */
    private static final int AT_ONCE = 512;
    /** After failures, or a gap in the lists, the list is read again within so many blocks. */
    private static final int MAX_RETRY_BLOCKS = 64;

    private final Setup setup;
    private final Set<Address> listed;
    private final Parties parties;
    private final ChainHead head;
    private final ListFollower lists;
    private final StateCache cache;
    private final Usage usage;
    private final ReentrantLock updating = new ReentrantLock();

    private volatile Optional<Attempt> last = Optional.empty();
    private volatile String status = "is read when a wallet first asks for something.";

    /** The contracts of the list, and who runs their warm-ups. */
    public record Setup(List<Address> contracts, WarmUpRunner runner) {}

    /** @param failures in a row; 0 if it succeeded */
    private record Attempt(long periodOfUse, BlockInfo block, int failures) {}

    private interface Read {
        PublicLeaves leaves() throws InterruptedException;
    }

    PublicContracts(Setup setup, Parties parties, ChainHead head, ListFollower lists, StateCache cache, Usage usage) {
        this.setup = setup;
        this.listed = Set.copyOf(setup.contracts());
        this.parties = parties;
        this.head = head;
        this.lists = lists;
        this.cache = cache;
        this.usage = usage;
    }

    boolean has(Address address) {
        return listed.contains(address);
    }

    /** Returns whether calls are scheduled by the list: the last attempt to read it has succeeded. */
    boolean isInForce() {
        return last.filter(attempt -> attempt.failures() == 0).isPresent();
    }

    /** Returns a sentence on how far the list is read; empty without a list. */
    public Optional<String> status() {
        return Optional.of("The list of public contracts (" + listed.size() + ") " + status)
                .filter(_ -> !listed.isEmpty());
    }

    /**
     * Reads what is due at the latest block, or waits for who does. Calls do this first: if they raced the list, their bursts
     * would show how far it had got.
     */
    public void update() throws InterruptedException {
        if (due().isEmpty()) {
            return;
        }
        updating.lockInterruptibly();
        try {
            Optional<BlockInfo> latest = due();
            if (latest.isPresent()) {
                attempt(latest.get(), () -> current(latest.get()));
            }
        } finally {
            updating.unlock();
        }
    }

    /** Returns the latest block, if something is to be read at it. */
    private Optional<BlockInfo> due() throws InterruptedException {
        Optional<BlockInfo> latest = head.last().filter(_ -> !listed.isEmpty() && usage.isInUse());
        if (latest.isPresent()) {
            lists.follow(latest.get());
        }
        return latest.filter(this::isDue);
    }

    private boolean isDue(BlockInfo latest) {
        Optional<Attempt> before = last.filter(attempt -> attempt.periodOfUse() == usage.period());
        long blocks = before.map(attempt -> latest.number() - attempt.block().number())
                .orElse(0L);
        if (before.isPresent() && before.get().failures() > 0) {
            long wait = Math.min(MAX_RETRY_BLOCKS, (1L << Math.min(before.get().failures() - 1, Integer.SIZE)) - 1);
            return !latest.equals(before.get().block()) && blocks >= wait;
        }
        // Where no list carries it, reading it at each block would cost more than it saves.
        return cache.publicLeaves(latest)
                .map(leaves -> !leaves.outdated().isEmpty() || !isInForce())
                .orElseGet(() -> before.isEmpty() || (blocks >= MAX_RETRY_BLOCKS && cache.isCarriedTo(latest)));
    }

    /**
     * Makes sure of the storage roots at a block, so that a portfolio's slots need no places for their accounts. Returns whether
     * anything had to be read.
     */
    boolean readRoots(BlockInfo block) throws InterruptedException {
        updating.lockInterruptibly();
        try {
            Optional<PublicLeaves> known = cache.publicLeaves(block);
            if (known.filter(leaves -> leaves.withoutRoot().isEmpty()).isPresent()) {
                return false;
            }
            attempt(block, () -> known.isEmpty() ? current(block) : withRoots(known.get(), block));
            return true;
        } finally {
            updating.unlock();
        }
    }

    private PublicLeaves withRoots(PublicLeaves known, BlockInfo block) {
        Map<Leaf, Value> accounts = reading(block, Map.of())
                .read(known.withoutRoot().stream().map(Leaf::account).toList());
        return known.with(accounts::getOrDefault);
    }

    private void attempt(BlockInfo block, Read read) throws InterruptedException {
        long period = usage.period();
        try {
            cache.setPublicLeaves(block, read.leaves());
            last = Optional.of(new Attempt(period, block, 0));
            status = "has been read.";
        } catch (MorphogenException | RpcError e) {
            int failures = 1 + last.map(Attempt::failures).orElse(0);
            last = Optional.of(new Attempt(period, block, failures));
            status = "cannot be read, so calls fetch its contracts privately, which is slow. It is tried again. "
                    + (e instanceof RpcError error ? error.text() : e.getMessage());
            if (failures == 1) {
                LOG.warn("{}", status().orElseThrow());
            }
        }
    }

    /** Runs the warm-ups that lists have not carried to a block, or have outdated. */
    private PublicLeaves current(BlockInfo block) throws InterruptedException {
        Optional<PublicLeaves> known = cache.publicLeaves(block);
        PlainReading reading = reading(block, known.map(PublicLeaves::all).orElse(Map.of()));
        List<WarmUp> warmUps = new ArrayList<>();
        for (List<Address> some :
                Lists.partition(known.map(PublicLeaves::outdated).orElse(setup.contracts()), AT_ONCE)) {
            if (known.isEmpty()) {
                tell("is being read: " + warmUps.size() + " so far. Calls wait for that.");
            }
            warmUps.addAll(warmUps(some, block, reading));
        }
        if (known.isEmpty()) {
            tell("has been read.");
        }
        return known.map(leaves -> leaves.replacing(warmUps)).orElseGet(() -> PublicLeaves.of(warmUps));
    }

    /** The log has only the first reading: its later ones would be a diary of when the wallet is used. */
    private void tell(String progress) {
        status = progress;
        if (last.isEmpty()) {
            LOG.info("{}", status().orElseThrow());
        }
    }

    private List<WarmUp> warmUps(List<Address> contracts, BlockInfo block, PlainReading reading)
            throws InterruptedException {
        Map<Address, List<Leaf>> read = setup.runner().warmUp(contracts, block, reading::read);
        return contracts.stream()
                .map(contract -> {
                    List<Leaf> leaves = Stream.concat(
                                    Stream.of(Leaf.account(contract)), read.getOrDefault(contract, List.of()).stream())
                            .filter(leaf -> leaf.kind() != Leaf.Kind.CODE)
                            .toList();
                    return new WarmUp(contract, Map.copyOf(reading.read(leaves)), false);
                })
                .toList();
    }

    private PlainReading reading(BlockInfo block, Map<Leaf, Value> carried) {
        return new PlainReading(parties.inTheClear(block), block, cache.publicCodes(), carried);
    }
}
