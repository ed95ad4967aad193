package org.morphogen.deploy.round;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import org.morphogen.client.round.PlainKey;
import org.morphogen.client.round.Round;
import org.morphogen.client.round.Rounds;
import org.morphogen.round.RoundPlan;

/**
 * One of several workers that compute core numbers together. Each knows some members and their friends. In each round it
 * publishes its members' numbers, waits for the others, and reads the numbers of the friends that it does not know itself. Neither
 * party learns who is whose friend.
 *
 * @param job names the rounds of this job
 * @param name this worker among all workers
 */
record CoreWorker(Rounds rounds, String job, String name, List<String> workers, Map<Integer, List<Integer>> mine) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    Map<Integer, Integer> compute(int steps, IntUnaryOperator first) {
        Map<Integer, Integer> numbers = new TreeMap<>();
        mine.keySet().forEach(member -> numbers.put(member, first.applyAsInt(member)));
        for (int step = 0; step < steps; step++) {
            Map<Integer, Integer> all = exchange(step, numbers);
            mine.forEach((member, friends) -> numbers.put(
                    member,
                    CoreNumbers.next(
                            Objects.requireNonNull(numbers.get(member)),
                            friends.stream()
                                    .map(friend -> Objects.requireNonNull(all.get(friend)))
                                    .toList())));
        }
        return numbers;
    }

    /** Returns the numbers of all friends, as they were when everybody had published. */
    private Map<Integer, Integer> exchange(int step, Map<Integer, Integer> numbers) {
        Round round = rounds.start(
                job + ".step-" + step,
                RoundPlan.of(workers.toArray(String[]::new)).valueBytes(Integer.BYTES));
        Map<PlainKey, byte[]> pairs = new HashMap<>();
        numbers.forEach((member, number) -> pairs.put(
                key(member), ByteBuffer.allocate(Integer.BYTES).putInt(number).array()));
        round.publish(name, pairs);
        round.await(TIMEOUT);

        Set<Integer> others = new TreeSet<>();
        mine.values().forEach(others::addAll);
        others.removeAll(mine.keySet());
        Map<Integer, Integer> all = new HashMap<>(numbers);
        Map<PlainKey, byte[]> read =
                round.lookupPresent(others.stream().map(CoreWorker::key).toList());
        others.forEach(friend -> all.put(
                friend,
                ByteBuffer.wrap(Objects.requireNonNull(read.get(key(friend)))).getInt()));
        return all;
    }

    private static PlainKey key(int member) {
        return PlainKey.of("member-" + member);
    }
}
