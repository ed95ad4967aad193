package org.morphogen.client.consensus;

import com.google.common.base.Splitter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.client.consensus.SyncException.Kind;

/**
 * Chooses which consensus clients a poll asks. It stays with one while that keeps up, so the others see nothing of the
 * wallet. Not thread-safe.
 */
final class Failover {
    /** A turn of this length is slow. It is below a request's timeout, so one request that hangs is enough. */
    private static final Duration SLOW_TURN = Duration.ofSeconds(8);

    private static final Splitter SENTENCES = Splitter.onPattern("(?<=\\.) ");

    private final List<ConsensusServer> servers;
    /** The order of the next poll: the server that kept up last is first, and the one that failed last is last. */
    private final List<ConsensusServer> order;
    /** Those whose last turn failed slowly. They come after all others, since each may cost a timeout. */
    private final Set<ConsensusServer> hanging = new HashSet<>();

    private final InstantSource clock;

    sealed interface Outcome {
        /** The light client is as far as the clock lets it expect. */
        record Current() implements Outcome {}

        /** The server has nothing newer. Only another server can show whether the chain has. */
        record Behind(SyncException why) implements Outcome {}

        /** The turn was cut short, and what it has verified is kept. */
        record Yielded() implements Outcome {}
    }

    /** What a poll asks of one server. */
    interface Turn {
        /** Asks one server. Between requests, {@code shouldYield} tells whether to leave the rest to the next. */
        Outcome take(ConsensusServer server, BooleanSupplier shouldYield) throws SyncException, InterruptedException;
    }

    Failover(List<BeaconApi> apis, BeaconChain chain, InstantSource clock) {
        int count = apis.size();
        this.servers = IntStream.range(0, count)
                .mapToObj(i -> new ConsensusServer(
                        apis.get(i), chain, count == 1 ? "" : "Server " + (i + 1) + " of " + count + ": "))
                .toList();
        this.order = new ArrayList<>(servers);
        this.clock = clock;
    }

    /** Gives servers their turns until one is current. Throws if all of them fail, or committees conflict. */
    void poll(Turn turn, BooleanSupplier isHeadFresh) throws SyncException, InterruptedException {
        new Round().run(turn, isHeadFresh);
    }

    Stream<Warning> warnings() {
        return Stream.concat(
                order.getFirst().configWarning().stream(),
                servers.stream().flatMap(server -> server.failureWarning(clock.instant()).stream()));
    }

    private final class Round {
        private final List<ConsensusServer> waiting = new ArrayList<>(order);
        private final Set<ConsensusServer> yielded = new HashSet<>();
        private final Map<ConsensusServer, SyncException> failed = new HashMap<>();
        private final Map<ConsensusServer, SyncException> behind = new HashMap<>();

        void run(Turn turn, BooleanSupplier isHeadFresh) throws SyncException, InterruptedException {
            while (!waiting.isEmpty()) {
                ConsensusServer server = waiting.removeFirst();
                boolean hadAnswer = !behind.isEmpty() && isHeadFresh.getAsBoolean();
                Instant deadline = clock.instant().plus(SLOW_TURN);
                BooleanSupplier isSlow = () -> !clock.instant().isBefore(deadline);
                boolean mayYield = (hadAnswer || !hanging.containsAll(waiting)) && !yielded.contains(server);
                give(turn, server, () -> mayYield && isSlow.getAsBoolean());
                if (isSlow.getAsBoolean() || failed.containsKey(server)) {
                    order.remove(server);
                    order.addLast(server);
                }
                hanging.remove(server);
                if (isSlow.getAsBoolean() && failed.containsKey(server)) {
                    hanging.add(server);
                }
                order.sort(Comparator.comparing(hanging::contains));
                waiting.sort(Comparator.comparing(hanging::contains));
                // After empty slots an honest server seems behind. Several that hang must not delay its next turn.
                if (isSlow.getAsBoolean() && hadAnswer) {
                    break;
                }
            }
            if (failed.size() == servers.size()) {
                throw joinedFailure();
            }
            failed.forEach((server, why) -> server.recordFailure(why, clock.instant()));
        }

        private void give(Turn turn, ConsensusServer server, BooleanSupplier shouldYield)
                throws SyncException, InterruptedException {
            try {
                switch (turn.take(server, shouldYield)) {
                    case Outcome.Current() -> {
                        waiting.clear();
                        failed.putAll(behind);
                        order.remove(server);
                        order.addFirst(server);
                    }
                    case Outcome.Behind(SyncException why) -> behind.put(server, why);
                    case Outcome.Yielded() -> {
                        yielded.add(server);
                        waiting.addLast(server);
                    }
                }
            } catch (SyncException e) {
                if (e.kind() == Kind.CONFLICTING_COMMITTEES) {
                    throw e;
                }
                failed.put(server, e);
            }
        }

        /** It has the first server's kind, unless the checkpoint is stale, which no other server could change. */
        private SyncException joinedFailure() {
            SyncException first = failureOf(servers.getFirst());
            if (failed.values().stream().allMatch(one -> one.text().equals(first.text()))) {
                return first;
            }
            boolean isStale = failed.values().stream().anyMatch(one -> one.kind() == Kind.STALE_CHECKPOINT);
            return new SyncException(isStale ? Kind.STALE_CHECKPOINT : first.kind(), lineForEach());
        }

        /** Each line has a server's first sentence, which is the cause, and such advice as no line before has. */
        private String lineForEach() {
            Set<String> said = new HashSet<>();
            List<String> lines = new ArrayList<>();
            for (ConsensusServer server : servers) {
                List<String> sentences = SENTENCES.splitToList(failureOf(server).text());
                StringBuilder line = new StringBuilder(sentences.getFirst());
                for (String sentence : sentences.subList(1, sentences.size())) {
                    if (said.add(sentence)) {
                        line.append(' ').append(sentence);
                    }
                }
                lines.add(server.labelled(line.toString()));
            }
            return String.join("\n", lines);
        }

        private SyncException failureOf(ConsensusServer server) {
            return Objects.requireNonNull(failed.get(server));
        }
    }
}
