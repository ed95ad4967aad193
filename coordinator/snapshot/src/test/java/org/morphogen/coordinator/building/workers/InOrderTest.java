package org.morphogen.coordinator.building.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InOrderTest {
    private static BuildWorkers.UnitSource<Integer> numbers(int count) {
        AtomicInteger next = new AtomicInteger();
        return () -> next.get() == count ? Optional.empty() : Optional.of(next.getAndIncrement());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void resultsComeInTheOrderOfTheUnits(int threads) throws IOException {
        List<Integer> results = new ArrayList<>();
        try (BuildWorkers workers = new BuildWorkers(threads)) {
            workers.inOrder(numbers(500), number -> 2 * number, results::add);
        }
        assertThat(results).hasSize(500).isSorted().startsWith(0, 2, 4);
    }

    /** The first unit ends only after the second one has, so both must be worked on at once. */
    @Test
    void unitsAreWorkedOnAtOnce() throws IOException {
        CountDownLatch second = new CountDownLatch(1);
        List<Integer> results = new ArrayList<>();
        try (BuildWorkers workers = new BuildWorkers(2)) {
            workers.inOrder(
                    numbers(2),
                    number -> {
                        if (number == 1) {
                            second.countDown();
                        } else {
                            awaitUnchecked(second);
                        }
                        return number;
                    },
                    results::add);
        }
        assertThat(results).containsExactly(0, 1);
    }

    private static void awaitUnchecked(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void everyFailureReachesTheCaller() {
        try (BuildWorkers workers = new BuildWorkers(2)) {
            assertThatThrownBy(() -> workers.inOrder(
                            () -> {
                                throw new IOException("no source");
                            },
                            unit -> unit,
                            unit -> {}))
                    .isInstanceOf(IOException.class)
                    .hasMessage("no source");
            assertThatThrownBy(() -> workers.inOrder(
                            numbers(100),
                            number -> {
                                throw new IllegalStateException("no work");
                            },
                            unit -> {}))
                    .hasMessage("no work");
            assertThatThrownBy(() -> workers.inOrder(numbers(100), number -> number, number -> {
                        throw new IOException("no target");
                    }))
                    .hasMessage("no target");
        }
    }
}
