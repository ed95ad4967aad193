package org.morphogen.coordinator.building.input;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.morphogen.failure.FailureReason;

/** Collects the errors in the input of a snapshot build. Keeps only the first {@link #MAX_KEPT}, but counts all. */
public final class InputErrors {
    /** Maximum number of errors that are kept and reported. */
    public static final int MAX_KEPT = 20;

    private final Map<String, Integer> inputs = new HashMap<>();
    /**
     * The kept errors, the last one first, so that it can be dropped when there are too many. They are ordered by input
     * and then by line; the inputs are in the order of their first errors.
     */
    private final PriorityQueue<InputError> lastFirst = new PriorityQueue<>(Comparator.comparingInt(InputError::input)
            .thenComparingLong(InputError::line)
            .reversed());

    private long count;

    private record InputError(int input, long line, String text) {}

    /** Creates an empty collection. */
    public InputErrors() {}

    /** Adds an error that was found in one line of an input. */
    public void add(String input, long line, String reason) {
        keep(new InputError(indexOf(input), line, input + " line " + line + ": " + reason));
    }

    /** Adds an error that concerns an input as a whole. It is listed after the errors in the input's lines. */
    public void add(String input, String error) {
        keep(new InputError(indexOf(input), Long.MAX_VALUE, input + ": " + error));
    }

    /** Returns whether no error was added. */
    public boolean isEmpty() {
        return count == 0;
    }

    private int indexOf(String input) {
        return inputs.computeIfAbsent(input, added -> inputs.size());
    }

    private void keep(InputError error) {
        count++;
        lastFirst.add(error);
        if (lastFirst.size() > MAX_KEPT) {
            lastFirst.remove();
        }
    }

    /** Fails with REQUEST_INVALID if any error was added. The message lists the first errors, each on its own line. */
    public void failIfAny() {
        if (count == 0) {
            return;
        }
        StringBuilder message = new StringBuilder(
                "The input has " + count + (count == 1 ? " error" : " errors") + "; nothing was built.");
        int listed = lastFirst.size();
        List<String> errors = new ArrayList<>();
        while (!lastFirst.isEmpty()) {
            errors.addFirst(lastFirst.remove().text());
        }
        errors.forEach(error -> message.append("\n  ").append(error));
        if (count > listed) {
            message.append("\n  and ").append(count - listed).append(" more");
        }
        throw FailureReason.REQUEST_INVALID
                .because(message.append('\n').toString())
                .with("errors", Long.toString(count));
    }
}
