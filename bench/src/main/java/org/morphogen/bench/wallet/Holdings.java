package org.morphogen.bench.wallet;

import java.util.List;
import java.util.stream.IntStream;

/** The balances of some users in {@code count} {@link Tokens} from the {@code first} on. */
record Holdings(List<Integer> users, int first, int count) {
    static Holdings of(int user, int first, int count) {
        return new Holdings(List.of(user), first, count);
    }

    IntStream tokens() {
        return IntStream.range(first, first + count);
    }

    /** Returns them in the order of a checker's result: user by user. */
    List<Tokens.Holding> all() {
        return users.stream()
                .flatMap(user -> tokens().mapToObj(token -> new Tokens.Holding(user, token)))
                .toList();
    }
}
