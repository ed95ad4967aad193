package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.gateway.QuestionSeries.Kind;
import org.morphogen.hash.Bytes32;

/** What the parties see is written down as one letter for each question: s for an account and a slot, c for code. */
class QuestionSeriesTest {
    private static final Bytes32 BLOCK = Bytes32.parse("0x" + "0b".repeat(32));
    private static final Bytes32 OTHER_BLOCK = Bytes32.parse("0x" + "0c".repeat(32));
    private static final String SHORTEST = "ssssssss";
    private static final String WITH_CODE = "sscsscsscssc";

    private final Queue<Character> seen = new ConcurrentLinkedQueue<>();
    private final QuestionSeries series =
            new QuestionSeries((kind, block) -> see(kind, block), Duration.ofMillis(1), SHORTEST.length());

    @AfterEach
    void close() {
        series.close();
    }

    @Test
    void oneQuestionLooksLikeEight() throws Exception {
        assertThat(ask(Kind.STATE, BLOCK).get()).isEqualTo('s');
        assertSeen(SHORTEST);
    }

    @Test
    void aFailureEndsNoSeries() {
        Future<Character> spoilt = series.ask(Kind.STATE, BLOCK, () -> {
            see(Kind.STATE, BLOCK);
            throw new IllegalStateException("spoilt");
        });
        assertThatThrownBy(spoilt::get).hasMessageContaining("spoilt");
        assertSeen(SHORTEST);
    }

    @Test
    void codeThatMayBeNeededLooksLikeCodeThatIs() throws Exception {
        long before = series.mayNeedCode();
        ask(Kind.STATE, BLOCK).get();
        assertSeen(WITH_CODE);
        ask(Kind.STATE, BLOCK).get();
        series.needsNoCode(before, BLOCK);
        assertSeen(WITH_CODE + WITH_CODE);

        ask(Kind.CODE, BLOCK).get();
        assertSeen(WITH_CODE + WITH_CODE + WITH_CODE);
        ask(Kind.STATE, BLOCK).get();
        assertSeen(WITH_CODE + WITH_CODE + WITH_CODE + SHORTEST);
    }

    @Test
    void aCallThatAsksForNothingLooksLikeOneThatDoes() {
        series.needsNoCode(series.mayNeedCode(), BLOCK);
        assertSeen(WITH_CODE);
    }

    /** The first question holds the series up until all others wait. */
    @Test
    void manyQuestionsDoubleTheSeries() {
        CountDownLatch allWait = new CountDownLatch(1);
        var ignored = series.ask(Kind.STATE, BLOCK, () -> {
            allWait.await();
            return see(Kind.STATE, BLOCK);
        });
        List<Future<Character>> others =
                Stream.generate(() -> ask(Kind.STATE, BLOCK)).limit(19).toList();
        allWait.countDown();
        assertSeen("s".repeat(32));
        assertThat(others).allMatch(Future::isDone);
    }

    /** Otherwise the parties could tell the questions that somebody has from the others by their block. */
    @Test
    void oneSeriesIsAboutOneBlock() {
        CountDownLatch allWait = new CountDownLatch(1);
        var ignored = series.ask(Kind.STATE, BLOCK, () -> {
            allWait.await();
            return see(Kind.STATE, BLOCK);
        });
        List<Future<Character>> others = List.of(ask(Kind.STATE, OTHER_BLOCK), ask(Kind.STATE, BLOCK));
        allWait.countDown();
        assertSeen(SHORTEST + SHORTEST.toUpperCase(Locale.ROOT));
        assertThat(others).allMatch(Future::isDone);
    }

    @Test
    void whoWaitsWhenItClosesIsTold() {
        CountDownLatch never = new CountDownLatch(1);
        Future<Character> asked = series.ask(Kind.STATE, BLOCK, () -> {
            never.await();
            return 's';
        });
        Future<Character> waiting = ask(Kind.STATE, BLOCK);
        await().until(() -> series.waiting() == 1);
        series.close();
        assertThatThrownBy(asked::get).hasCauseInstanceOf(InterruptedException.class);
        assertThatThrownBy(waiting::get).isInstanceOf(CancellationException.class);
        assertThatThrownBy(() -> ask(Kind.STATE, BLOCK)).hasMessageContaining("closing");
    }

    private Future<Character> ask(Kind kind, Bytes32 block) {
        return series.ask(kind, block, () -> see(kind, block));
    }

    /** Writes a question down, with a capital letter if it is about the other block. */
    private char see(Kind kind, Bytes32 block) {
        char letter = kind == Kind.CODE ? 'c' : 's';
        seen.add(block.equals(BLOCK) ? letter : Character.toUpperCase(letter));
        return letter;
    }

    private void assertSeen(String all) {
        Character[] letters = all.chars().mapToObj(letter -> (char) letter).toArray(Character[]::new);
        await().untilAsserted(() -> assertThat(seen).containsExactly(letters));
        await().until(series::isIdle);
        assertThat(seen).containsExactly(letters);
    }
}
