package org.morphogen.server.fairness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Serves the first item a unit at a time. A greedy flow replaces each item that is done. */
final class FairQueueTest {
    private static final int CREDIT = 50;

    private final FairQueue<Job> queue = new FairQueue<>(job -> job.left, () -> CREDIT);
    private final Map<String, Integer> served = new HashMap<>();

    private static final class Job {
        private final String name;
        private final Peer from;
        private final int size;
        private final boolean repeats;
        private int left;

        Job(String name, Peer from, int size, boolean repeats) {
            this.name = name;
            this.from = from;
            this.size = size;
            this.repeats = repeats;
            this.left = size;
        }
    }

    @Test
    @Tag("slow")
    void callersGetEqualServiceWhateverTheySend() {
        greedy("large", peer("192.0.2.1"), 100, 1);
        greedy("many", peer("192.0.2.2"), 3, 40);
        IntStream.range(0, 20).forEach(_ -> greedy("connections", peer("192.0.2.3"), 10, 2));
        IntStream.range(0, 20).forEach(network -> greedy("site", peer("2001:db8:1:" + network + "::1"), 10, 2));

        serve(8_000);

        assertThat(served).hasSize(4).allSatisfy((_, units) -> assertThat(units).isCloseTo(2_000, within(100)));
    }

    @Test
    void connectionsOfOneAddressTakeTurnsToo() {
        greedy("many", peer("192.0.2.1"), 10, 40);
        greedy("few", peer("192.0.2.1"), 10, 2);

        serve(2_000);

        assertThat(served.get("few")).isCloseTo(1_000, within(20));
    }

    @Test
    void aNewcomerOvertakesGreedyCallersOnCredit() {
        crowd();
        Job modest = add(new Job("modest", peer("198.51.100.1"), 30, false));

        assertThat(queue.inOrder().getFirst()).isEqualTo(new FairQueue.Place<>(modest, true));
        assertThat(queue.inOrder()).filteredOn(FairQueue.Place::hasCredit).hasSize(1);
        serve(30);
        assertThat(modest.left).isZero();
    }

    @Test
    @Tag("slow")
    void pausingGainsNoMoreThanAnEqualShare() {
        crowd();
        served.clear();
        Job last = add(new Job("pulsing", peer("198.51.100.1"), 30, false));
        for (int step = 0; step < 1_000; step++) {
            serve(10);
            if (last.left == 0) {
                serve(1);
                last = add(new Job("pulsing", peer("198.51.100.1"), 30, false));
            }
        }

        assertThat(served.get("pulsing")).isLessThan(10_000 / 32 + 2 * CREDIT);
    }

    @Test
    void newcomersWithoutEndStarveNobody() {
        Job large = add(new Job("large", peer("192.0.2.1"), 200, false));
        for (int host = 0; host < 2_000 && large.left > 0; host++) {
            add(new Job("new", peer("10.0." + host / 250 + "." + host % 250), 5, false));
            serve(5);
        }

        assertThat(large.left).isZero();
    }

    @Test
    void anEmptyQueueForgetsWhoHadHowMuch() {
        Peer before = peer("192.0.2.1");
        add(new Job("before", before, 1_000, false));
        serve(1_000);
        Job again = add(new Job("again", before, 10, false));
        add(new Job("other", peer("192.0.2.2"), 11, false));

        assertThat(queue.inOrder().getFirst().item()).isSameAs(again);
    }

    @Test
    void turnsGoRoundCallersAndAWithdrawnOneIsSkipped() throws InterruptedException {
        Turns turns = new Turns(1, 0);
        Peer greedy = peer("192.0.2.1");
        List<Turns.Turn> many =
                IntStream.range(0, 5).mapToObj(_ -> turns.request(greedy, 10)).toList();
        Turns.Turn withdrawn = turns.request(peer("192.0.2.2"), 10);
        Turns.Turn modest = turns.request(peer("192.0.2.3"), 10);

        withdrawn.withdraw();
        many.getFirst().withdraw();
        assertThat(withdrawn.await()).isFalse();
        assertThat(many.getFirst().await()).as("it had come already").isTrue();
        many.get(0).close();
        many.get(1).close();

        assertThat(modest.isRunning()).isTrue();
        assertThat(many).noneMatch(Turns.Turn::isRunning);
        modest.close();
        modest.close();
        assertThat(many).filteredOn(Turns.Turn::isRunning).containsExactly(many.get(2));
    }

    private void crowd() {
        IntStream.rangeClosed(1, 32).forEach(host -> greedy("greedy", peer("192.0.2." + host), 10, 2));
        serve(5_000);
    }

    private void greedy(String name, Peer from, int size, int open) {
        IntStream.range(0, open).forEach(_ -> add(new Job(name, from, size, true)));
    }

    private Job add(Job job) {
        queue.add(job.from, job);
        return job;
    }

    private void serve(int units) {
        for (int unit = 0; unit < units; unit++) {
            Job job = queue.inOrder().getFirst().item();
            served.merge(job.name, 1, Integer::sum);
            if (--job.left == 0) {
                queue.remove(job);
                if (job.repeats) {
                    add(new Job(job.name, job.from, job.size, true));
                }
            }
        }
    }

    private static Peer peer(String address) {
        return Peer.of(InetAddress.ofLiteral(address));
    }
}
