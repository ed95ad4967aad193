package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.PartySettings;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Waits;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.transport.TrustSettings;

/** Clients in both languages that read a party throughout: running ones with one name, and new ones with the list. */
final class ClusterReaders {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    /** An answer that is more blocks old is stale. */
    private static final int MAX_LAG = 5;

    private final SimulatedMachine desk;
    private final Path publicCa;
    private final String otherParty;
    private final PaymentChain chain;
    private final Set<String> readers = new TreeSet<>();
    private final List<Path> logs = new ArrayList<>();
    /** In the format of cluster-readers.mjs. */
    private final Queue<String> javaLines = new ConcurrentLinkedQueue<>();

    private final Queue<MorphogenClient> lastingClients = new ConcurrentLinkedQueue<>();

    /** How many lines each reader had at the last {@link #resume}. */
    private Map<String, Integer> resumedAt = Map.of();

    private ClosingStack withOneName = new ClosingStack(_ -> {});

    /** The TypeScript clients run on {@code desk}, which must trust {@code publicCa}. */
    ClusterReaders(SimulatedMachine desk, Path publicCa, String otherParty, PaymentChain chain) {
        this.desk = desk;
        this.publicCa = publicCa;
        this.otherParty = otherParty;
        this.chain = chain;
    }

    /** Starts a client in each language. If the label ends with "new", each read connects anew. */
    void start(String label, String name) throws IOException {
        startJava("java-" + label, name);
        startTypeScript(ManualCluster.CHECKOUT, List.of("ts-" + label + "=" + name));
    }

    /** Replaces those of an earlier call, which may all have moved to one coordinator. */
    void startWithOneName() throws IOException {
        withOneName.close();
        withOneName = new ClosingStack(_ -> {});
        for (String host : ManualCluster.COORDINATORS) {
            withOneName.add(startJava("java-" + host, ManualCluster.nameOf(host)));
        }
        SimulatedMachine.Service script = startTypeScript(
                ManualCluster.CHECKOUT,
                ManualCluster.COORDINATORS.stream()
                        .map(host -> "ts-" + host + "=" + ManualCluster.nameOf(host) + ":8443")
                        .toList());
        withOneName.add(script, running -> running.end(ProcessHandle::destroy));
    }

    void startWithTheList() throws IOException {
        startJava("java-new", ManualCluster.list(443));
        startTypeScript(ManualCluster.CHECKOUT, List.of("ts-new=" + ManualCluster.list(8443)));
    }

    void startWithTheSharedName() {
        startJava("java-shared-new", ManualCluster.SHARED_NAME);
    }

    SimulatedMachine.Service startTypeScript(Path checkout, List<String> named) throws IOException {
        named.forEach(reader -> readers.add(reader.substring(0, reader.indexOf('='))));
        SimulatedMachine.Service script = desk.serve(
                "readers-" + logs.size(),
                "node '%s/deploy/src/test/javascript/cluster-readers.mjs' '%s' %s %s %s"
                        .formatted(
                                ManualCluster.CHECKOUT,
                                checkout,
                                PaymentChain.PAYEE,
                                otherParty,
                                String.join(" ", named)));
        logs.add(script.log());
        return script;
    }

    private ClosingStack startJava(String reader, String name) {
        readers.add(reader);
        ClientSettings settings =
                ClientSettings.of(party(name), party(otherParty)).withMaxAge(Duration.ZERO);
        ClosingStack parts = new ClosingStack(_ -> {});
        AtomicBoolean isClosing = new AtomicBoolean();
        Optional<MorphogenClient> lasting =
                reader.endsWith("new") ? Optional.empty() : Optional.of(parts.add(connect(settings)));
        lasting.ifPresent(lastingClients::add);
        parts.add(PeriodicTask.start(reader, MonotonicClock.SYSTEM, PAUSE, () -> {
            try {
                javaLines.add(reader + " "
                        + lasting.map(ClusterReaders::read).orElseGet(() -> {
                            try (MorphogenClient client = MorphogenClient.connect(settings)) {
                                return read(client);
                            }
                        }));
            } catch (MorphogenException e) {
                javaLines.add(reader + " failed " + e.reason() + " " + e.getMessage());
            } catch (RuntimeException e) {
                if (!isClosing.get()) {
                    javaLines.add(reader + " failed INTERNAL " + e);
                }
            }
        }));
        parts.add(isClosing, flag -> flag.set(true));
        return parts;
    }

    /** The first connection of a JVM loads many classes, which a busy machine does not do within a call's deadline. */
    private static MorphogenClient connect(ClientSettings settings) {
        return await().atMost(Waits.TIMEOUT)
                .ignoreExceptionsInstanceOf(MorphogenException.class)
                .until(() -> MorphogenClient.connect(settings), _ -> true);
    }

    private PartySettings party(String name) {
        return new PartySettings(
                PartySettings.named(name).coordinators(),
                new TrustSettings(Optional.of(publicCa), false, Optional.empty()),
                Optional.empty());
    }

    private static String read(MorphogenClient client) {
        ProvenAccount found = client.account(Address.parse(PaymentChain.PAYEE));
        return found.asOf().block().number() + " " + found.asOf().block().hash() + " " + found.balance();
    }

    /** Waits until each reader has a fresh answer of a block that does not exist yet, and returns the seconds that each has taken. */
    Map<String, Long> awaitFresh() {
        long first = chain.head() + 2;
        return awaitEach(block -> block >= Math.max(first, chain.head() - MAX_LAG));
    }

    /** Waits until each reader has a further answer, of such a block. */
    Map<String, Long> awaitEach(LongPredicate block) {
        Stopwatch time = Stopwatch.createStarted();
        Map<String, Integer> before =
                Maps.toMap(readers, reader -> lines(reader).size());
        Map<String, Long> seconds = new TreeMap<>();
        await().atMost(Waits.TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            List<List<String>> waiting = new ArrayList<>();
            before.forEach((reader, skipped) -> {
                List<String> last =
                        lines(reader).stream().skip(skipped).reduce(List.of(reader, "silent"), (_, later) -> later);
                if (last.get(1).matches("\\d+") && block.test(Long.parseLong(last.get(1)))) {
                    seconds.putIfAbsent(reader, time.elapsed().toSeconds());
                } else if (!seconds.containsKey(reader)) {
                    waiting.add(last);
                }
            });
            assertThat(waiting)
                    .as("readers that wait at block %d", chain.head())
                    .isEmpty();
        });
        return seconds;
    }

    /** Resumes the lasting clients after corrupt answers, as their users would, and excuses the failures until each has an answer. */
    void resume() {
        await().atMost(Waits.TIMEOUT).pollInterval(PAUSE).until(() -> {
            lastingClients.forEach(MorphogenClient::resume);
            Files.writeString(desk.home().resolve("resume"), Long.toString(System.nanoTime()));
            return readers.stream().allMatch(reader -> !isFailure(lines(reader).getLast()));
        });
        var _ = awaitFresh();
        resumedAt = Maps.toMap(readers, reader -> lines(reader).size());
    }

    List<List<String>> failuresSinceResume() {
        return readers.stream()
                .flatMap(reader -> lines(reader).stream().skip(resumedAt.getOrDefault(reader, 0)))
                .filter(ClusterReaders::isFailure)
                .toList();
    }

    private static boolean isFailure(List<String> line) {
        return line.get(1).equals("failed");
    }

    /** Compares every answer with geth's, and returns how many reads there were. */
    String requireNoWrongAnswer() {
        Map<Boolean, List<List<String>>> byFailure = readers.stream()
                .flatMap(reader -> lines(reader).stream())
                .collect(Collectors.partitioningBy(ClusterReaders::isFailure));
        List<List<String>> answers = byFailure.getOrDefault(false, List.of());
        List<List<String>> failures = byFailure.getOrDefault(true, List.of());
        Map<String, Long> balances = chain.balancesByBlockHash();
        assertThat(answers)
                .isNotEmpty()
                .allSatisfy(line -> assertThat(balances.get(line.get(2))).isEqualTo(Long.valueOf(line.get(3))));
        assertThat(failuresSinceResume())
                .noneMatch(line -> line.get(2).matches("PROOF_INVALID|PARTY_MISBEHAVES|INTERNAL|undefined"));
        return answers.size() + " right answers, and these failures: "
                + failures.stream()
                        .collect(Collectors.groupingBy(
                                line -> line.get(0) + " " + line.get(2), TreeMap::new, Collectors.counting()));
    }

    private List<List<String>> lines(String reader) {
        List<String> all = new ArrayList<>(javaLines);
        for (Path log : logs) {
            try {
                String text = Files.readString(log);
                text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(all::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return all.stream()
                .filter(line -> line.startsWith(reader + " "))
                .map(line -> List.of(line.split(" ", 4)))
                .toList();
    }
}
