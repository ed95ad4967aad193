package org.morphogen.runtime.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClosingStackTest {
    private final List<String> events = new ArrayList<>();
    private final ClosingStack parts = new ClosingStack(e -> events.add(e.getMessage()));

    @Test
    void closesTheNewestFirstAndOnlyOnce() {
        parts.add("first", events::add);
        parts.addLast("last", events::add);
        parts.add(() -> events.add("second"));

        parts.close();
        parts.close();

        assertThat(events).containsExactly("second", "first", "last");
    }

    @Test
    void goesOnAfterAFailure() {
        parts.add("first", events::add);
        parts.add(() -> {
            throw new IllegalStateException("failed");
        });

        parts.close();

        assertThat(events).containsExactly("failed", "first");
    }
}
