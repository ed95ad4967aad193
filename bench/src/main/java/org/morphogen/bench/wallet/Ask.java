package org.morphogen.bench.wallet;

import java.util.List;
import java.util.function.Predicate;

/**
 * A request of a wallet.
 *
 * @param isRight judges the result
 */
public record Ask(String method, List<Object> parameters, Predicate<String> isRight) {
    /** Returns a request at the latest block that has one right result. */
    static Ask of(String method, Object subject, String result) {
        return new Ask(method, List.of(subject, "latest"), result::equals);
    }
}
