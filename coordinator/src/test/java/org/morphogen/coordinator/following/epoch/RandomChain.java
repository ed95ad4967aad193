package org.morphogen.coordinator.following.epoch;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.BalanceCredit;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.following.epoch.PlainState.Account;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * A chain of random blocks: accounts, slots and code come and go, contracts are deleted and created again, and large ones
 * shrink. Can be reorganised.
 */
final class RandomChain {
    private static final ContractCode NO_CODE = ContractCode.of(new byte[0]);
    private static final BigInteger GWEI = BigInteger.TEN.pow(9);

    private final Random random;
    private final List<PlainState> states = new ArrayList<>();
    private final List<BlockInfo> blocks = new ArrayList<>();

    /** Creates a chain whose first block has this many accounts, the first with {@code slots} slots. */
    RandomChain(long seed, int accounts, int slots) {
        random = new Random(seed);
        PlainState first = new PlainState();
        for (int i = 0; i < accounts; i++) {
            first.accounts().put(address(), account(i == 0 ? slots : random.nextInt(4) == 0 ? random.nextInt(9) : 0));
        }
        add(first);
    }

    private void add(PlainState state) {
        states.add(state);
        blocks.add(new BlockInfo(blocks.size(), word(), state.root()));
    }

    BlockInfo head() {
        return blocks.getLast();
    }

    PlainState state() {
        return states.getLast();
    }

    /** Removes the newest block. */
    void undo() {
        states.removeLast();
        blocks.removeLast();
    }

    /** Adds a block with some changes of each kind. */
    BlockChanges next(int changes) {
        Block block = new Block(state().copy());
        for (int i = 0; i < changes; i++) {
            block.change();
        }
        Bytes32 parent = head().hash();
        add(block.state);
        return block.changes(head(), parent);
    }

    /** Adds a block that gives other words to this many slots of the contract that has most. */
    BlockChanges rewrite(int slots) {
        Block block = new Block(state().copy());
        block.rewrite(slots);
        Bytes32 parent = head().hash();
        add(block.state);
        return block.changes(head(), parent);
    }

    private AccountAddress address() {
        byte[] bytes = new byte[AccountAddress.LENGTH];
        random.nextBytes(bytes);
        return AccountAddress.of(bytes);
    }

    private Bytes32 word() {
        byte[] bytes = new byte[Bytes32.LENGTH];
        random.nextBytes(bytes);
        return Bytes32.of(bytes);
    }

    /** Returns a word that is not zero, often a short one. */
    private Bytes32 value() {
        return random.nextBoolean() ? word() : Bytes32.parse("%064x".formatted(1 + random.nextInt(300)));
    }

    private Account account(int slots) {
        SortedMap<Bytes32, Bytes32> storage = new TreeMap<>(PlainState.ORDER);
        for (int i = 0; i < slots; i++) {
            storage.put(word(), value());
        }
        return new Account(1 + random.nextInt(9), new BigInteger(70, random), slots > 0 ? code() : NO_CODE, storage);
    }

    /** Returns code of up to three pages, which another contract may have too. */
    private ContractCode code() {
        byte[] code = new byte[random.nextInt(3) == 0 ? 3 : 1 + random.nextInt(6000)];
        code[0] = (byte) random.nextInt(3);
        return ContractCode.of(code);
    }

    /** Collects the changes of one block as a feed reports them. */
    private final class Block {
        private final PlainState state;
        private final SortedMap<AccountAddress, Boolean> accounts = new TreeMap<>();
        private final SortedMap<AccountAddress, SortedSet<Bytes32>> slots = new TreeMap<>();
        private final SortedMap<AccountAddress, BigInteger> credits = new TreeMap<>();

        Block(PlainState state) {
            this.state = state;
        }

        void change() {
            AccountAddress any = random.nextInt(4) == 0 ? address() : anyAddress();
            Optional<Account> known = Optional.ofNullable(state.accounts().get(any));
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> set(any, known.orElseGet(() -> account(0)).with(new BigInteger(80, random)));
                case 3, 4 -> create(any, random.nextInt(12));
                case 5 -> delete(any);
                case 6 -> {
                    delete(any);
                    create(any, random.nextInt(5));
                }
                case 7 -> credit(any);
                case 8 -> clearMany();
                default -> writeMany();
            }
        }

        private AccountAddress anyAddress() {
            List<AccountAddress> all = List.copyOf(state.accounts().keySet());
            return all.get(random.nextInt(all.size()));
        }

        private AccountAddress anyContract() {
            List<AccountAddress> all = state.accounts().entrySet().stream()
                    .filter(account -> !account.getValue().slots().isEmpty())
                    .map(Map.Entry::getKey)
                    .toList();
            return all.isEmpty() ? anyAddress() : all.get(random.nextInt(all.size()));
        }

        private void set(AccountAddress address, Account account) {
            state.accounts().put(address, account);
            accounts.putIfAbsent(address, false);
        }

        /** Creates a contract where there is none, as Ethereum demands. */
        private void create(AccountAddress address, int slotCount) {
            Optional<Account> old = Optional.ofNullable(state.accounts().get(address));
            if (old.isEmpty()) {
                Account made = account(slotCount);
                set(address, made);
                made.slots().keySet().forEach(slot -> touch(address, slot));
            }
        }

        private void delete(AccountAddress address) {
            Account old = state.accounts().remove(address);
            if (old != null) {
                accounts.put(address, true);
            }
        }

        private void credit(AccountAddress address) {
            BigInteger wei = GWEI.multiply(BigInteger.valueOf(1 + random.nextInt(99)));
            Account old = state.accounts()
                    .getOrDefault(address, new Account(0, BigInteger.ZERO, NO_CODE, new TreeMap<>(PlainState.ORDER)));
            state.accounts().put(address, old.with(old.balance().add(wei)));
            credits.merge(address, wei, BigInteger::add);
        }

        private void writeMany() {
            AccountAddress contract = anyContract();
            for (int i = random.nextInt(15); i >= 0; i--) {
                write(contract, random.nextBoolean() ? word() : anySlot(contract), Optional.of(value()));
            }
        }

        void rewrite(int count) {
            Map.Entry<AccountAddress, Account> largest = state.accounts().entrySet().stream()
                    .max(Comparator.comparingInt(
                            account -> account.getValue().slots().size()))
                    .orElseThrow();
            Account old = largest.getValue();
            SortedMap<Bytes32, Bytes32> words = new TreeMap<>(PlainState.ORDER);
            words.putAll(old.slots());
            old.slots().keySet().stream().limit(count).forEach(slot -> {
                words.put(slot, word());
                touch(largest.getKey(), slot);
            });
            state.accounts().put(largest.getKey(), new Account(old.nonce(), old.balance(), old.code(), words));
        }

        private void clearMany() {
            AccountAddress contract = anyContract();
            for (int i = random.nextInt(60); i >= 0; i--) {
                write(contract, anySlot(contract), Optional.empty());
            }
        }

        private Bytes32 anySlot(AccountAddress contract) {
            List<Bytes32> all = List.copyOf(account(contract).slots().keySet());
            return all.isEmpty() ? word() : all.get(random.nextInt(all.size()));
        }

        private Account account(AccountAddress address) {
            return Optional.ofNullable(state.accounts().get(address)).orElseThrow();
        }

        private Account account(int slotCount) {
            return RandomChain.this.account(slotCount);
        }

        private void write(AccountAddress address, Bytes32 slot, Optional<Bytes32> word) {
            state.accounts().put(address, account(address).with(slot, word));
            touch(address, slot);
        }

        private void touch(AccountAddress address, Bytes32 slot) {
            slots.computeIfAbsent(address, _ -> new TreeSet<>(PlainState.ORDER)).add(slot);
        }

        BlockChanges changes(BlockInfo info, Bytes32 parent) {
            List<AccountChange> changed = new ArrayList<>();
            SortedMap<Bytes32, ContractCode> codes = new TreeMap<>(PlainState.ORDER);
            accounts.forEach((address, wasDeleted) -> {
                Optional<Account> now = Optional.ofNullable(state.accounts().get(address));
                now.filter(account -> !account.code().equals(NO_CODE))
                        .ifPresent(account -> codes.put(account.code().hash(), account.code()));
                changed.add(new AccountChange(address, now.map(Account::value), wasDeleted && now.isPresent()));
            });
            List<SlotChange> words = new ArrayList<>();
            slots.forEach((address, touched) -> touched.forEach(slot -> words.add(new SlotChange(
                    address,
                    slot,
                    Optional.ofNullable(state.accounts().get(address))
                            .flatMap(account ->
                                    Optional.ofNullable(account.slots().get(slot)))))));
            List<BalanceCredit> added = new ArrayList<>();
            credits.forEach((address, wei) -> {
                if (!accounts.containsKey(address)) {
                    added.add(new BalanceCredit(address, wei));
                }
            });
            return new BlockChanges(info, parent, changed, words, added, List.copyOf(codes.values()));
        }
    }
}
