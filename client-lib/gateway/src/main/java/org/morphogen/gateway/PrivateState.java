package org.morphogen.gateway;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.morphogen.client.BlockLookups;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenCode;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.QuestionSeries.Kind;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * The chain's state as wallets ask for it. Every question has one shape: an account and one slot of it. Where no slot is
 * wanted, a random one takes its place, so the parties cannot tell a balance from a token balance. They are sent in
 * {@link QuestionSeries}, and nothing is asked twice. Thread-safe.
 */
final class PrivateState implements AutoCloseable {
    private static final int MOST_ATTEMPTS = 3;
    private static final int ADDRESS_BYTES = 20;
    private static final int SHORTEST_SERIES = 8;
    /** The number of accounts, and of slots, that are asked for before a contract runs. */
    private static final int AT_ONCE = 8;
    /** A light client may know a block before both parties do. */
    private static final Duration PATIENCE = Duration.ofSeconds(12);

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Set<FailureReason> MOVED_ON =
            Set.of(FailureReason.EPOCH_REPLACED, FailureReason.EPOCH_OUTSIDE_WINDOW, FailureReason.PARTIES_DISAGREE);

    private final MorphogenClient client;
    private final SecureRandom random = new SecureRandom();
    private final Map<Place, Bytes32> firstSlots = new RecentEntries<>(AnswerMemory.MOST);
    private final AnswerMemory<Question, ProvenAccount> answers = new AnswerMemory<>();
    private final AnswerMemory<Bytes32, ProvenCode> codeAnswers = new AnswerMemory<>();
    private final Map<Address, Boolean> codeAsked = new RecentEntries<>(AnswerMemory.MOST);
    private final CodeStore codes;
    private final LatestBlock latest;
    private final QuestionSeries series;
    /** Questions for all that a contract will read; each is many times as large as the others. */
    private final QuestionSeries largeSeries;

    /** An account after one block. */
    private record Place(Bytes32 block, Address account) {}

    /** What both parties were asked. */
    private record Question(Place place, Bytes32 slot) {}

    PrivateState(MorphogenClient client, LatestBlock latest, GatewaySettings settings) {
        this.client = client;
        this.latest = latest;
        this.codes = new CodeStore(settings.folder().resolve("code"));
        this.series = new QuestionSeries(this::askAnything, settings.pace(), SHORTEST_SERIES);
        this.largeSeries = new QuestionSeries(
                (kind, block) -> client.atBlock(block).accounts(filledUp(List.of())), settings.pace(), 1);
    }

    private void askAnything(Kind kind, Bytes32 block) {
        BlockLookups state = client.atBlock(block);
        var ignored =
                kind == Kind.CODE ? state.code(randomAddress()) : state.storage(randomAddress(), List.of(randomSlot()));
    }

    /** Something that may ask for code. */
    interface Call<T> {
        /** Returns the result. */
        T run() throws InterruptedException;
    }

    /**
     * Runs something that may ask for an account's code. If that is the first time, questions for code are sent meanwhile,
     * whether the account has any or not, and whether that is at hand or not.
     *
     * @param block the block that it is about
     */
    <T> T withCodeOf(Address address, Bytes32 block, Call<T> call) throws InterruptedException {
        boolean isNew;
        synchronized (codeAsked) {
            isNew = codeAsked.put(address, true) == null;
        }
        if (!isNew) {
            return call.run();
        }
        long before = series.mayNeedCode();
        try {
            return call.run();
        } finally {
            series.needsNoCode(before, block);
        }
    }

    /** Returns whether questions are sent to the parties at the moment. */
    boolean isAsking() {
        return !(series.isIdle() && largeSeries.isIdle());
    }

    /** Returns the block that "latest" stands for. */
    BlockInfo latest() throws InterruptedException {
        return latest.get();
    }

    /** Returns an account with its proof. */
    ProvenAccount account(Address address, BlockChoice block) throws InterruptedException {
        return account(address, List.of(), block).getFirst();
    }

    /**
     * Returns an account once for each slot, with that slot, and once if there is none. Asks for all of them, whatever the
     * first answers are.
     */
    List<ProvenAccount> account(Address address, List<Bytes32> slots, BlockChoice block) throws InterruptedException {
        for (int attempt = 1; true; attempt++) {
            Place place = new Place(find(block), address);
            try {
                List<Bytes32> asked = slots.isEmpty() ? List.of(firstSlot(place, randomSlot())) : slots;
                firstSlot(place, asked.getFirst());
                List<Future<ProvenAccount>> answersToCome = asked.stream()
                        .map(slot -> ask(new Question(place, slot)))
                        .toList();
                List<ProvenAccount> found = new ArrayList<>();
                for (Future<ProvenAccount> answer : answersToCome) {
                    found.add(AnswerMemory.await(answer));
                }
                return found;
            } catch (MorphogenException e) {
                if (!MOVED_ON.contains(e.reason()) || !block.equals(BlockChoice.LATEST) || attempt == MOST_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /**
     * Asks for what a contract will probably read after a block: accounts and slots, in one question that always has the same
     * shape. Later questions for them get its answers. Does nothing if all are there already. Waits a while if the parties do
     * not have the block yet.
     */
    void fetch(List<AccountSlots> accounts, Bytes32 block) throws InterruptedException {
        find(new BlockChoice.OfHash(block));
        List<AccountSlots> asked = filledUp(accounts);
        CompletableFuture<List<ProvenAccount>> batch = new CompletableFuture<>();
        boolean isNew = false;
        for (int i = 0; i < Math.min(AT_ONCE, accounts.size()); i++) {
            isNew |= expect(
                    new Place(block, asked.get(i).account()), asked.get(i).slots(), batch, i);
        }
        if (isNew) {
            askAtOnce(asked, block, batch);
        }
    }

    private void askAtOnce(List<AccountSlots> asked, Bytes32 block, CompletableFuture<List<ProvenAccount>> batch) {
        try {
            var ignored = largeSeries.ask(Kind.STATE, block, () -> {
                try {
                    return batch.complete(client.atBlock(block).accounts(asked));
                } catch (RuntimeException e) {
                    return batch.completeExceptionally(e);
                }
            });
        } catch (RpcError e) {
            // Others may wait for this batch already.
            batch.completeExceptionally(e);
            throw e;
        }
    }

    /** Lets questions for an account and these slots wait for a batch; returns whether some had no answer yet. */
    private boolean expect(
            Place place, List<Bytes32> slots, CompletableFuture<List<ProvenAccount>> batch, int account) {
        boolean isNew = false;
        for (int i = 0; i < slots.size(); i++) {
            int slot = i;
            firstSlot(place, slots.get(i));
            isNew |= answers.expect(
                    new Question(place, slots.get(i)), batch.thenApply(found -> withSlot(found.get(account), slot)));
        }
        Bytes32 none = randomSlot();
        if (slots.isEmpty() && firstSlot(place, none).equals(none)) {
            isNew |= answers.expect(new Question(place, none), batch.thenApply(found -> found.get(account)));
        }
        return isNew;
    }

    private static ProvenAccount withSlot(ProvenAccount account, int slot) {
        return new ProvenAccount(
                account.asOf(),
                account.root(),
                account.leaf(),
                account.proof(),
                List.of(account.slots().get(slot)));
    }

    /** Returns {@value #AT_ONCE} accounts with as many slots together: the first of these, and random ones. */
    private List<AccountSlots> filledUp(List<AccountSlots> accounts) {
        List<AccountSlots> filled = new ArrayList<>();
        int left = AT_ONCE;
        for (AccountSlots wanted : accounts.subList(0, Math.min(AT_ONCE, accounts.size()))) {
            List<Bytes32> slots =
                    wanted.slots().subList(0, Math.min(left, wanted.slots().size()));
            filled.add(new AccountSlots(wanted.account(), slots));
            left -= slots.size();
        }
        while (filled.size() < AT_ONCE) {
            filled.add(new AccountSlots(randomAddress(), List.of()));
        }
        List<Bytes32> others = Stream.generate(this::randomSlot).limit(left).toList();
        AccountSlots last = filled.removeLast();
        filled.add(new AccountSlots(
                last.account(),
                Stream.concat(last.slots().stream(), others.stream()).toList()));
        return filled;
    }

    /** Returns the code of an account. */
    byte[] code(Address address, BlockChoice block) throws InterruptedException {
        Bytes32 at = find(block);
        return withCodeOf(address, at, () -> findCode(address, at));
    }

    private byte[] findCode(Address address, Bytes32 at) throws InterruptedException {
        Bytes32 hash = account(address, new BlockChoice.OfHash(at)).codeHash();
        Optional<byte[]> known = codes.find(hash);
        if (known.isPresent()) {
            return known.get();
        }
        Future<ProvenCode> asked = codeAnswers.find(
                hash, () -> series.ask(Kind.CODE, at, () -> client.atBlock(at).code(address)));
        byte[] code = AnswerMemory.await(asked).code();
        codes.add(code);
        return code;
    }

    private Future<ProvenAccount> ask(Question question) {
        Place place = question.place();
        return answers.find(
                question,
                () -> series.ask(
                        Kind.STATE,
                        place.block(),
                        () -> client.atBlock(place.block()).storage(place.account(), List.of(question.slot()))));
    }

    /** Returns the slot with which an account was asked for first; remembers this one if it is the first. */
    private Bytes32 firstSlot(Place place, Bytes32 slot) {
        synchronized (firstSlots) {
            return firstSlots.computeIfAbsent(place, _ -> slot);
        }
    }

    /** Returns the hash of the chosen block; waits a while if the parties do not have it yet. */
    private Bytes32 find(BlockChoice block) throws InterruptedException {
        if (block.equals(BlockChoice.LATEST)) {
            return latest.get().hash();
        }
        BlockLookups state = client.atBlock(block);
        long begin = System.nanoTime();
        while (true) {
            try {
                return state.asOf().block().hash();
            } catch (MorphogenException e) {
                boolean late = System.nanoTime() - begin > PATIENCE.toNanos();
                if (late || !MOVED_ON.contains(e.reason()) || isOld(block)) {
                    throw e;
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    private boolean isOld(BlockChoice block) {
        return block instanceof BlockChoice.OfNumber(long number)
                && number <= client.newest().block().number();
    }

    private Address randomAddress() {
        byte[] address = new byte[ADDRESS_BYTES];
        random.nextBytes(address);
        return Address.of(address);
    }

    private Bytes32 randomSlot() {
        byte[] slot = new byte[Bytes32.LENGTH];
        random.nextBytes(slot);
        return Bytes32.of(slot);
    }

    /** Ends the questions. The caller closes the client. */
    @Override
    public void close() {
        series.close();
        largeSeries.close();
    }

    /** Omits everything, since it is what was looked up. */
    @Override
    public String toString() {
        return "PrivateState[hidden]";
    }
}
