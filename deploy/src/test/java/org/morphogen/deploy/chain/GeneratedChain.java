package org.morphogen.deploy.chain;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.morphogen.hash.Bytes32;
import org.morphogen.row.BasicAccount;
import org.morphogen.snapshot.BlockInfo;

/**
 * A generated chain, and the content of each account after each of its blocks. It can grow and be reorganised.
 * Thread-safe.
 */
final class GeneratedChain {
    private static final int ADDRESS_BYTES = 20;

    /** Most blocks that are kept, with the content of the accounts after them. */
    private static final int MAX_BLOCKS = 400;
    /** Number of newest blocks whose changed accounts {@link #some} prefers. */
    private static final int RECENT_BLOCKS = 8;

    private final SplittableRandom random;
    private final Block base;
    private final List<Block> blocks = new ArrayList<>();
    /** Values by address and by the number of the block that set them; empty if the block deleted the account. */
    private final Map<String, NavigableMap<Long, Optional<BasicAccount>>> accounts = new HashMap<>();
    /** Accounts that exist after the newest block. */
    private final List<String> living = new ArrayList<>();
    /** Accounts that exist or have existed, in the order of their creation. */
    private final List<String> everCreated = new ArrayList<>();

    /**
     * A block and its changes.
     *
     * @param addresses addresses of the changed accounts, ascending
     * @param changes values after the block by address; empty for a deleted account
     */
    record Block(
            BlockInfo info, Bytes32 parentHash, List<String> addresses, Map<String, Optional<BasicAccount>> changes) {
        Block(BlockInfo info, Bytes32 parentHash, Map<String, Optional<BasicAccount>> changes) {
            this(info, parentHash, changes.keySet().stream().sorted().toList(), Map.copyOf(changes));
        }
    }

    /**
     * What a new block changes.
     *
     * @param changed accounts that get another balance
     * @param made accounts that are created
     * @param deleted accounts that are deleted
     */
    record Plan(int changed, int made, int deleted) {}

    /** Creates a chain whose first block has {@code count} accounts. */
    GeneratedChain(long seed, int count) {
        random = new SplittableRandom(seed);
        Map<String, Optional<BasicAccount>> first = new HashMap<>();
        while (first.size() < count) {
            first.put(hex(ADDRESS_BYTES), Optional.of(someValue()));
        }
        base = new Block(new BlockInfo(1, word(), word()), word(), first);
        add(base);
    }

    /** Returns the first block, whose state is in the snapshot. */
    Block base() {
        return base;
    }

    /** Returns the newest block. */
    synchronized Block last() {
        return blocks.getLast();
    }

    /** Returns the block with this number or hash; {@code latest} stands for the newest. */
    synchronized Optional<Block> block(String numberOrHash) {
        if (numberOrHash.equals("latest")) {
            return Optional.of(blocks.getLast());
        }
        if (!numberOrHash.startsWith("0x")) {
            return Optional.empty();
        }
        if (numberOrHash.length() == 2 + 2 * Bytes32.LENGTH) {
            return blocks.reversed().stream()
                    .filter(block -> block.info().hash().toString().equals(numberOrHash))
                    .findFirst();
        }
        long index = Long.decode(numberOrHash) - blocks.getFirst().info().number();
        return index < 0 || index >= blocks.size() ? Optional.empty() : Optional.of(blocks.get((int) index));
    }

    /** Adds a block. */
    synchronized Block append(Plan plan) {
        Map<String, Optional<BasicAccount>> changes = new HashMap<>();
        for (int i = 0; i < plan.deleted() && living.size() > 1; i++) {
            changes.put(living.remove(random.nextInt(living.size())), Optional.empty());
        }
        for (int i = 0; i < plan.changed(); i++) {
            changes.put(living.get(random.nextInt(living.size())), Optional.of(someValue()));
        }
        for (int i = 0; i < plan.made(); i++) {
            changes.put(hex(ADDRESS_BYTES), Optional.of(someValue()));
        }
        return append(changes);
    }

    /**
     * Adds a block with these changes.
     *
     * @param changes values after the block by address; empty for a deleted account
     */
    synchronized Block append(Map<String, Optional<BasicAccount>> changes) {
        living.removeIf(
                address -> changes.containsKey(address) && changes.get(address).isEmpty());
        Block next = new Block(
                new BlockInfo(last().info().number() + 1, word(), word()),
                last().info().hash(),
                changes);
        add(next);
        if (blocks.size() > MAX_BLOCKS) {
            forget(blocks.removeFirst());
        }
        return next;
    }

    private void add(Block block) {
        blocks.add(block);
        for (String address : block.addresses()) {
            NavigableMap<Long, Optional<BasicAccount>> history =
                    accounts.computeIfAbsent(address, _ -> new TreeMap<>());
            if (history.isEmpty()) {
                living.add(address);
                everCreated.add(address);
            }
            history.put(block.info().number(), block.changes().get(address));
        }
    }

    private void forget(Block oldest) {
        long first = blocks.getFirst().info().number();
        for (String address : oldest.changes().keySet()) {
            NavigableMap<Long, Optional<BasicAccount>> history = history(address);
            history.headMap(Objects.requireNonNull(history.floorKey(first))).clear();
        }
    }

    /** Removes all blocks after this number, so that others can replace them. */
    synchronized void rewind(long number) {
        while (last().info().number() > number) {
            Block gone = blocks.removeLast();
            gone.changes()
                    .keySet()
                    .forEach(address -> history(address).remove(gone.info().number()));
        }
        living.clear();
        accounts.entrySet().removeIf(account -> account.getValue().isEmpty());
        everCreated.retainAll(accounts.keySet());
        accounts.keySet().stream()
                .filter(address -> at(address, number).isPresent())
                .sorted()
                .forEach(living::add);
    }

    /** Returns an account's value after the block with this number; empty if the account does not exist. */
    synchronized Optional<BasicAccount> at(String address, long number) {
        NavigableMap<Long, Optional<BasicAccount>> history = accounts.getOrDefault(address, new TreeMap<>());
        return Optional.ofNullable(history.floorEntry(number)).flatMap(Map.Entry::getValue);
    }

    /**
     * Returns random addresses: about half were changed shortly before the block with this number, a quarter exist or
     * have existed, and a quarter never existed.
     */
    synchronized List<String> some(SplittableRandom chance, int count, long number) {
        List<String> some = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            some.add(
                    switch (chance.nextInt(4)) {
                        case 0 -> hex(chance, ADDRESS_BYTES);
                        case 1 -> everCreated.get(chance.nextInt(everCreated.size()));
                        default -> someOf(changesNear(number - chance.nextInt(RECENT_BLOCKS)), chance);
                    });
        }
        return some;
    }

    private List<String> changesNear(long number) {
        long index = number - blocks.getFirst().info().number();
        return blocks.get(Math.clamp(index, 0, blocks.size() - 1)).addresses();
    }

    private static String someOf(List<String> all, SplittableRandom chance) {
        return all.get(chance.nextInt(all.size()));
    }

    /** Returns the addresses that blocks after this number changed. */
    synchronized List<String> changedAfter(long number) {
        return blocks.stream()
                .filter(block -> block.info().number() > number)
                .flatMap(block -> block.changes().keySet().stream())
                .distinct()
                .toList();
    }

    private NavigableMap<Long, Optional<BasicAccount>> history(String address) {
        return Objects.requireNonNull(accounts.get(address));
    }

    private BasicAccount someValue() {
        return new BasicAccount(BigInteger.valueOf(random.nextLong(1, Long.MAX_VALUE)), random.nextInt(1000), false);
    }

    private Bytes32 word() {
        return Bytes32.parse(hex(Bytes32.LENGTH));
    }

    private String hex(int bytes) {
        return hex(random, bytes);
    }

    private static String hex(SplittableRandom random, int bytes) {
        byte[] made = new byte[bytes];
        random.nextBytes(made);
        return "0x" + HexFormat.of().formatHex(made);
    }
}
