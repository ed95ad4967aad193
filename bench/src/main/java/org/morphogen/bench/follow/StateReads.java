package org.morphogen.bench.follow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.client.BlockLookups;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenCode;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Asks both parties for accounts, slots and code after a block, and compares the answers with the chain. Every proof must
 * lead to the header's state root. Not thread-safe.
 */
final class StateReads implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int SLOTS = 3;

    private final GeneratedChain chain;
    private final MorphogenClient client;
    private final Map<Kind, List<Long>> nanos = new EnumMap<>(Kind.class);
    private int asked;

    /** The kinds of questions. */
    enum Kind {
        ACCOUNT("an account with its proof"),
        ABSENT("an account that does not exist"),
        STORAGE(SLOTS + " slots with their proofs"),
        CODE("code");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    StateReads(GeneratedChain chain, ClientSettings parties) {
        this.chain = chain;
        this.client = MorphogenClient.connect(
                parties.withMaxAge(Duration.ZERO),
                (number, hash) -> Optional.of(chain.head())
                        .filter(head -> head.hash().equals(hash))
                        .map(BlockInfo::stateRoot));
    }

    /** Asks a question of each kind about the newest block. Fails if an answer is wrong. */
    void ask() throws InterruptedException {
        BlockLookups block = atHead();
        int account = chain.anyAccount(asked % 2 == 0);
        ProvenAccount found = timed(Kind.ACCOUNT, () -> block.account(address(account)));
        require(found.exists() && isRight(found, chain.account(account)));

        int absent = chain.absentAccount();
        require(!timed(Kind.ABSENT, () -> block.account(address(absent))).exists());

        int contract = chain.anyContract();
        List<GeneratedChain.Slot> slots =
                Stream.generate(() -> chain.anySlot(contract)).limit(SLOTS).toList();
        List<Bytes32> names =
                slots.stream().map(slot -> GeneratedState.slot(slot.number())).toList();
        ProvenAccount storage = timed(Kind.STORAGE, () -> block.storage(address(contract), names));
        require(storage.slots().stream()
                .map(ProvenSlot::value)
                .toList()
                .equals(slots.stream().map(chain::word).toList()));

        ProvenCode code = timed(Kind.CODE, () -> block.code(address(contract)));
        require(Arrays.equals(code.code(), GeneratedState.code().bytes()));
        asked++;
    }

    /** Returns the times of all questions of a kind, in milliseconds. */
    List<Double> millis(Kind kind) {
        return nanos.getOrDefault(kind, List.of()).stream()
                .map(time -> time / 1e6)
                .toList();
    }

    private <T> T timed(Kind kind, Supplier<T> question) {
        long begin = System.nanoTime();
        T answer = question.get();
        nanos.computeIfAbsent(kind, _ -> new ArrayList<>()).add(System.nanoTime() - begin);
        return answer;
    }

    private static boolean isRight(ProvenAccount found, AccountValue expected) {
        return found.balance().equals(expected.balance())
                && found.nonce() == expected.nonce()
                && found.codeHash().equals(expected.codeHash());
    }

    private static void require(boolean right) {
        if (!right) {
            throw new IllegalStateException("an answer with a proof does not match the chain");
        }
    }

    private static Address address(int account) {
        return Address.parse(GeneratedState.address(account).toString());
    }

    private BlockLookups atHead() throws InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            try {
                BlockLookups block = client.atBlock(chain.head().hash());
                block.asOf();
                return block;
            } catch (MorphogenException e) {
                if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
                    throw e;
                }
                Thread.sleep(Duration.ofMillis(10));
            }
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
