package org.morphogen.coordinator.health.probe;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.morphogen.coordinator.health.comparison.RandomLookups;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;

/** One round of probes, all side by side. Used once, by one thread. */
final class ProbeRound {
    private final ProbeCalls calls;
    private final List<Callable<ClientAddress>> probes = new ArrayList<>();
    private final List<Answers> lookups = new ArrayList<>();
    private final Set<ClientAddress> tried = ConcurrentHashMap.newKeySet();
    private final Map<ClientAddress, MorphogenException> failures = new ConcurrentHashMap<>();

    private final Map<ClientAddress, MorphogenException> forwardingFailures = new ConcurrentHashMap<>();

    private interface Probe {
        void run() throws InterruptedException;
    }

    private record Answers(ChunkId chunk, RandomLookups keys, Map<ClientAddress, AnswerRows> byAddress) {
        boolean addUp() {
            List<AnswerRows> zero = of(0);
            List<AnswerRows> one = of(1);
            return zero.isEmpty() || one.isEmpty() || (addUp(zero, one.getFirst()) && addUp(one, zero.getFirst()));
        }

        private boolean addUp(List<AnswerRows> ofOneParty, AnswerRows other) {
            return ofOneParty.stream().allMatch(answer -> keys.addUp(answer, List.of(other), List.of(chunk)));
        }

        private List<AnswerRows> of(int party) {
            return byAddress.entrySet().stream()
                    .filter(answer -> answer.getKey().party() == party)
                    .map(Map.Entry::getValue)
                    .toList();
        }
    }

    ProbeRound(ProbeCalls calls) {
        this.calls = calls;
    }

    void addView(ClientAddress coordinator) {
        add(coordinator, failures, () -> calls.readView(coordinator));
    }

    void addLookup(ProbePlan.Lookup lookup, Manifest manifest, EpochBinding at, SecureRandom random) {
        ChunkId chunk = lookup.chunk();
        RandomLookups keys = RandomLookups.inChunk(manifest.table(chunk.table()).orElseThrow(), chunk.index(), random);
        Answers answers = new Answers(chunk, keys, new ConcurrentHashMap<>());
        lookups.add(answers);
        for (ProbePlan.Query query : lookup.queries()) {
            ClientAddress node = query.address();
            add(
                    node,
                    lookup.isForwarded() ? forwardingFailures : failures,
                    () -> answers.byAddress()
                            .put(
                                    node,
                                    calls.query(
                                            node, keys.request(node.party(), query.generation(), at, List.of(chunk)))));
        }
    }

    private void add(ClientAddress address, Map<ClientAddress, MorphogenException> failed, Probe probe) {
        tried.add(address);
        probes.add(() -> {
            try {
                probe.run();
            } catch (MorphogenException e) {
                failed.putIfAbsent(address, e);
            } catch (RuntimeException e) {
                // The other party chooses its addresses, and must not be able to end the round with one.
                failed.putIfAbsent(
                        address,
                        FailureReason.UNAVAILABLE
                                .because(address.endpoint() + " cannot be called: " + e.getMessage())
                                .causedBy(e));
            }
            return address;
        });
    }

    /** Returns when all probes have ended. */
    void run() throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<ClientAddress> probe : threads.invokeAll(probes)) {
                var _ = probe.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a probe failed unexpectedly", e.getCause());
        }
    }

    Set<ClientAddress> tried() {
        return tried;
    }

    /** An entry node is not blamed while a node of its party fails by itself, unless that is only at its port for browsers. */
    Map<ClientAddress, MorphogenException> failures() {
        Map<ClientAddress, MorphogenException> all = new HashMap<>(forwardingFailures);
        all.keySet()
                .removeIf(entry -> failures.keySet().stream()
                        .anyMatch(other -> other.party() == entry.party()
                                && other.kind() == ClientAddress.Kind.NODE
                                && !other.isWeb()));
        all.putAll(failures);
        return all;
    }

    /** Returns a table in which the parties' answers did not add up to rows with the right seals. */
    Optional<String> wrongSeal() {
        return lookups.stream()
                .filter(answers -> !answers.addUp())
                .map(answers -> answers.chunk().table())
                .findFirst();
    }
}
