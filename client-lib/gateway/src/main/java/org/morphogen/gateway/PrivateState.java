package org.morphogen.gateway;

import com.google.common.collect.Lists;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.client.BlockLookups;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenCode;
import org.morphogen.failure.FailureReason;
import org.morphogen.gateway.QuestionSeries.Kind;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;

/**
 * The chain's state as wallets ask for it. Every question has one shape: an account and one slot of it. Where no slot is
 * wanted, a random one takes its place, so the parties cannot tell a balance from a token balance. They are sent in
 * {@link QuestionSeries}, and nothing is asked twice. Thread-safe.
 */
final class PrivateState implements AutoCloseable {
    private static final int ADDRESS_BYTES = 20;
    private static final int SHORTEST_SERIES = 8;
    /** The number of accounts, and of slots, in a large question. */
    private static final int AT_ONCE = 8;

    private final Supplier<MorphogenClient> client;
    private final SecureRandom random = new SecureRandom();
    private final Map<Place, Bytes32> firstSlots = new RecentEntries<>(AnswerMemory.MOST);
    private final AnswerMemory<Question, ProvenAccount> answers = new AnswerMemory<>();
    private final AnswerMemory<Bytes32, ProvenCode> codeAnswers = new AnswerMemory<>();
    private final Map<Address, Boolean> codeAsked = new RecentEntries<>(AnswerMemory.MOST);
    private final CodeStore codes;
    private final QuestionSeries series;
    /** Questions for all that a contract will read; each is many times as large as the others. */
    private final QuestionSeries largeSeries;

    /** An account after one block. */
    private record Place(BlockInfo block, Address account) {}

    /** What both parties were asked. */
    private record Question(Place place, Bytes32 slot) {}

    PrivateState(Supplier<MorphogenClient> client, GatewaySettings settings) {
        this.client = client;
        this.codes = new CodeStore(settings.folder().resolve("code"));
        this.series = new QuestionSeries(this::askAnything, settings.pace(), SHORTEST_SERIES);
        this.largeSeries = new QuestionSeries(
                (kind, block) -> client.get().atBlock(block).accounts(filledUp(List.of())), settings.pace(), 1);
    }

    private void askAnything(Kind kind, Bytes32 block) {
        BlockLookups state = client.get().atBlock(block);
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
    <T> T withCodeOf(Address address, BlockInfo block, Call<T> call) throws InterruptedException {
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
            series.needsNoCode(before, block.hash());
        }
    }

    /** Returns whether questions are sent to the parties at the moment. */
    boolean isAsking() {
        return !(series.isIdle() && largeSeries.isIdle());
    }

    /** Returns an account with its proof. */
    ProvenAccount account(Address address, BlockInfo block) throws InterruptedException {
        return read(List.of(new AccountSlots(address, List.of())), block).getFirst();
    }

    /**
     * Returns each account once for each of its slots, with that slot, and once if there is none. Asks for all of them, whatever
     * the first answers are.
     */
    List<ProvenAccount> read(List<AccountSlots> wanted, BlockInfo block) throws InterruptedException {
        List<ProvenAccount> found = new ArrayList<>();
        for (Future<ProvenAccount> answer :
                questions(wanted, block).stream().map(this::ask).toList()) {
            found.add(AnswerMemory.await(answer));
        }
        // The parties name a block by its hash, and could state another root for it than was vouched for.
        if (!found.stream().allMatch(account -> account.asOf().block().equals(block))) {
            throw FailureReason.PARTY_MISBEHAVES.because(
                    "Both parties state another state root for block " + block.number() + " than before.");
        }
        return found;
    }

    private List<Question> questions(List<AccountSlots> wanted, BlockInfo block) {
        List<Question> questions = new ArrayList<>();
        for (AccountSlots one : wanted) {
            Place place = new Place(block, one.account());
            Bytes32 first = firstSlot(
                    place, one.slots().isEmpty() ? randomSlot() : one.slots().getFirst());
            (one.slots().isEmpty() ? List.of(first) : one.slots())
                    .forEach(slot -> questions.add(new Question(place, slot)));
        }
        return questions;
    }

    /**
     * Asks for what a call will read in large questions, which all have the same shape. Later questions get their answers.
     *
     * @param isFirst whether the call has just begun. Then one is sent if anything is new; more only for many leaves
     */
    void prefetch(List<AccountSlots> wanted, BlockInfo block, boolean isFirst) {
        List<Question> lacking = questions(wanted, block).stream()
                .filter(one -> !answers.has(one))
                .toList();
        List<List<Question>> parts = Lists.partition(lacking, AT_ONCE);
        for (List<Question> part : parts.subList(0, isFirst || parts.size() > 1 ? parts.size() : 0)) {
            askAtOnce(part, block);
        }
    }

    private void askAtOnce(List<Question> questions, BlockInfo block) {
        List<AccountSlots> asked = filledUp(questions.stream()
                .map(one -> new AccountSlots(one.place().account(), List.of(one.slot())))
                .toList());
        CompletableFuture<List<ProvenAccount>> batch = new CompletableFuture<>();
        var ignored = largeSeries.ask(Kind.STATE, block.hash(), () -> {
            try {
                return batch.complete(client.get().atBlock(block.hash()).accounts(asked));
            } catch (RuntimeException e) {
                return batch.completeExceptionally(e);
            }
        });
        for (int i = 0; i < questions.size(); i++) {
            int index = i;
            answers.expect(questions.get(i), batch.thenApply(found -> found.get(index)));
        }
    }

    /** Returns {@value #AT_ONCE} accounts with a slot each: these, and random ones. */
    private List<AccountSlots> filledUp(List<AccountSlots> accounts) {
        return Stream.concat(
                        accounts.stream(),
                        Stream.generate(() -> new AccountSlots(randomAddress(), List.of(randomSlot()))))
                .limit(AT_ONCE)
                .toList();
    }

    /** Returns the code of an account. */
    byte[] code(Address address, BlockInfo block) throws InterruptedException {
        return withCodeOf(address, block, () -> codeForCall(address, block));
    }

    /** Returns code for something that {@link #withCodeOf} runs. */
    byte[] codeForCall(Address address, BlockInfo block) throws InterruptedException {
        Bytes32 hash = account(address, block).codeHash();
        Optional<byte[]> known = codes.find(hash);
        if (known.isPresent()) {
            return known.get();
        }
        Future<ProvenCode> asked = codeAnswers.find(
                hash,
                () -> series.ask(
                        Kind.CODE,
                        block.hash(),
                        () -> client.get().atBlock(block.hash()).code(address)));
        byte[] code = AnswerMemory.await(asked).code();
        if (!Keccak256.of(code).equals(hash)) {
            throw FailureReason.PARTY_MISBEHAVES.because(
                    "Both parties state two states of block " + block.number() + ".");
        }
        codes.add(code);
        return code;
    }

    private Future<ProvenAccount> ask(Question question) {
        Place place = question.place();
        return answers.find(
                question,
                () -> series.ask(
                        Kind.STATE,
                        place.block().hash(),
                        () -> client.get()
                                .atBlock(place.block().hash())
                                .storage(place.account(), List.of(question.slot()))));
    }

    /** Returns the slot with which an account was asked for first; remembers this one if it is the first. */
    private Bytes32 firstSlot(Place place, Bytes32 slot) {
        synchronized (firstSlots) {
            return firstSlots.computeIfAbsent(place, _ -> slot);
        }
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
