package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.round.PlainKey;
import org.morphogen.client.round.Round;
import org.morphogen.client.round.Rounds;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.deploy.round.FriendsTogether;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.fixture.Waits;
import org.morphogen.round.RoundPlan;
import org.morphogen.settings.SettingsFile;

/** Rounds between two parties of real processes, while a node and a coordinator are killed. */
class RoundsIT {
    private static final byte[] SECRET = "0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    private static final String TOKEN = "a-token-of-the-workers";
    private static final String READER_TOKEN = "a-token-of-the-readers";
    private static final String OTHER_TOKEN = "a-token-of-somebody-else";
    private static final int KILLS = Integer.getInteger("morphogen.round.kills", 2);

    @TempDir
    private Path folder;

    private final SentQueries sent = new SentQueries();

    @Test
    void everybodyReadsWhatAllHavePublished() throws Exception {
        Files.writeString(folder.resolve("token"), TOKEN);
        Files.writeString(folder.resolve("reader-token"), READER_TOKEN);
        String settings = """
                rounds:
                  memory: 8MiB
                  token: %1$s/token
                  readerToken: %1$s/reader-token
                """.formatted(folder);
        try (RunningCluster cluster = RunningCluster.startInJvmBut(
                Set.of("coordinator-0", "coordinator-1", "node-0a", "node-0b", "node-1a", "node-1b"),
                folder,
                2,
                2,
                settings,
                "")) {
            cluster.publishGenesis();
            try (MorphogenClient client = connect(cluster, TOKEN)) {
                Rounds rounds = client.rounds(SECRET);
                pairsComeBack(rounds, 3);
                pairsComeBack(rounds, 20_000);
                lookupsLookAlike(rounds);
                whoIsMissingIsNamed(rounds);
                theFirstPublicationStands(rounds);
                othersFindNothing(client, rounds);
                whatIsTooLargeIsRefused(rounds);
                onlyTheTokenAllowsChanges(cluster);
                FriendsTogether.workersGetWhatAPlainProgramGets(rounds);
                theCommandDoesTheSame(cluster);
                roundsSurviveKilledProcesses(cluster, rounds);
                nothingSecretIsInTheLogs();
            }
        }
    }

    private MorphogenClient connect(RunningCluster cluster, String token) throws IOException {
        return MorphogenClient.connect(
                SettingsFile.load(settings(cluster, token), ClientSettings.class),
                (number, hash) -> Optional.empty(),
                sent);
    }

    private Path settings(RunningCluster cluster, String token) throws IOException {
        String plain = Files.readString(cluster.clientSettings());
        return Files.writeString(
                folder.resolve("client-" + token + ".yaml"),
                plain.replaceAll("(party[01]:\n)", "$1  roundToken: " + token + "\n"));
    }

    /** Neither party can tell keys that are there from others, nor one key from another. */
    private void lookupsLookAlike(Rounds rounds) {
        Round round = rounds.find("pairs-20000");
        for (int count : new int[] {1, 40}) {
            List<List<String>> shapes = new ArrayList<>();
            for (String prefix : List.of("key-", "key-1", "absent-", "a much longer key that is not there either ")) {
                sent.shapes();
                round.lookupAll(IntStream.range(0, count)
                        .mapToObj(i -> PlainKey.of(prefix + i))
                        .toList());
                shapes.add(sent.shapes());
            }
            assertThat(shapes.getFirst()).hasSize(2);
            assertThat(shapes).allSatisfy(each -> assertThat(each).isEqualTo(shapes.getFirst()));
        }
    }

    private static void whatIsTooLargeIsRefused(Rounds rounds) {
        Round round = rounds.start("large", RoundPlan.of("a").valueBytes(4_000));
        fails(FailureReason.CAPACITY_LACKING, "Rounds may take 8.0 MiB", () -> round.publish("a", pairs(0, 2_000)));
        fails(FailureReason.REQUEST_INVALID, "waiting for a alone", () -> round.publish("stranger", Map.of()));
        fails(
                FailureReason.REQUEST_INVALID,
                "room for 4000",
                () -> round.publish("a", Map.of(PlainKey.of("one"), new byte[4_001])));
        round.delete();
    }

    private void onlyTheTokenAllowsChanges(RunningCluster cluster) throws IOException {
        try (MorphogenClient reader = connect(cluster, READER_TOKEN);
                MorphogenClient stranger = connect(cluster, OTHER_TOKEN)) {
            Rounds read = reader.rounds(SECRET);
            assertThat(read.find("pairs-3").lookup(PlainKey.of("key-0"))).isPresent();
            fails(FailureReason.NOT_ALLOWED, "only allows reading", () -> read.start("mine", RoundPlan.of("a")));
            fails(
                    FailureReason.NOT_ALLOWED,
                    "only allows reading",
                    () -> read.find("pairs-3").delete());
            fails(
                    FailureReason.NOT_ALLOWED,
                    "requires a valid token for rounds",
                    () -> stranger.rounds(SECRET).find("pairs-3"));
        }
    }

    private static void fails(FailureReason reason, String why, ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(why)
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private void nothingSecretIsInTheLogs() throws IOException {
        List<String> secrets = new ArrayList<>(List.of("key-", "absent-", TOKEN, READER_TOKEN, OTHER_TOKEN));
        secrets.add(new String(SECRET, StandardCharsets.US_ASCII));
        secrets.add(HexFormat.of().formatHex(SECRET));
        assertThat(sent.keys()).isNotEmpty();
        sent.keys()
                .forEach(key ->
                        secrets.add(HexFormat.of().formatHex(key.substring(1, 9).toByteArray())));
        for (int party = 0; party < 2; party++) {
            try (Stream<Path> logs = Files.list(folder.resolve("party-" + party + "/logs"))) {
                for (Path log : logs.toList()) {
                    assertThat(Files.readString(log)).as("%s", log).doesNotContain(secrets);
                }
            }
        }
    }

    private static void pairsComeBack(Rounds rounds, int count) {
        Round round = rounds.start("pairs-" + count, RoundPlan.of("a", "b"));
        Map<PlainKey, byte[]> all = pairs(0, 2 * count);
        round.publish("a", pairs(0, count));
        round.publish("b", pairs(count, 2 * count));
        round.await(Waits.TIMEOUT);

        List<PlainKey> some = all.keySet().stream().limit(500).toList();
        Map<PlainKey, byte[]> found = round.lookupPresent(some);
        some.forEach(key -> assertThat(found.get(key)).isEqualTo(all.get(key)));
        assertThat(round.lookup(PlainKey.of("absent"))).isEmpty();
    }

    private static Map<PlainKey, byte[]> pairs(int from, int end) {
        return IntStream.range(from, end)
                .boxed()
                .collect(Collectors.toMap(
                        i -> PlainKey.of("key-" + i),
                        i -> ("v" + i).getBytes(StandardCharsets.US_ASCII),
                        (one, other) -> one,
                        HashMap::new));
    }

    private static void whoIsMissingIsNamed(Rounds rounds) {
        Round round = rounds.start("late", RoundPlan.of("here", "late"));
        round.publish("here", pairs(0, 1));
        assertThatThrownBy(() -> round.await(Duration.ofMillis(500))).hasMessageContaining("late");
        round.finish();
        round.await(Waits.TIMEOUT);
        assertThat(round.lookup(PlainKey.of("key-0"))).isPresent();
        assertThatThrownBy(() -> round.publish("late", Map.of()))
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(FailureReason.ROUND_FINISHED));
    }

    private static void theFirstPublicationStands(Rounds rounds) {
        Round round = rounds.start("twice", RoundPlan.of("a"));
        round.publish("a", pairs(0, 5));
        round.publish("a", pairs(0, 5));
        assertThatThrownBy(() -> round.publish("a", pairs(5, 6)))
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(FailureReason.ROUND_DIFFERS));
        assertThatThrownBy(() -> rounds.start("twice", RoundPlan.of("a", "b")))
                .hasMessageContaining("a different plan");
        round.await(Waits.TIMEOUT);
        assertThat(round.lookupPresent(pairs(0, 5).keySet())).hasSize(5);
        round.delete();
        assertThatThrownBy(() -> rounds.find("twice")).hasMessageContaining("has ended");
    }

    private static void othersFindNothing(MorphogenClient client, Rounds rounds) {
        rounds.start("secret", RoundPlan.of("a")).publish("a", pairs(0, 5));
        Round guessed = client.rounds().find("secret");
        guessed.await(Waits.TIMEOUT);
        assertThatThrownBy(() -> guessed.lookup(PlainKey.of("key-0")))
                .hasMessageContaining("it used a different secret");
    }

    private void theCommandDoesTheSame(RunningCluster cluster) throws Exception {
        Path input = Files.writeString(folder.resolve("pairs.csv"), "key,value\none,0x01ff\ntwo,second\n");
        Path secret = Files.writeString(folder.resolve("secret"), "ab".repeat(32) + "\n");
        List<String> common = List.of("--config=" + settings(cluster, TOKEN), "--secret=" + secret);
        assertThat(run(common, "start", "by-hand", "--publishers=a,b")).contains("COLLECTING", "a,b");
        run(common, "publish", "by-hand", "--as=a", "--input=" + input);
        assertThat(run(common, "finish", "by-hand")).contains("by-hand");
        assertThat(run(common, "query", "by-hand", "one", "two", "three"))
                .contains("0x01ff", "0x7365636f6e64", "absent");
    }

    private String run(List<String> common, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("round"));
        all.addAll(List.of(arguments));
        all.addAll(common);
        Launched run = Launched.inJvm(all.toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        return run.out();
    }

    /** Nodes and coordinators are killed while two publish, and come back later. */
    private static void roundsSurviveKilledProcesses(RunningCluster cluster, Rounds rounds) {
        long seed = Seeds.seed();
        SplittableRandom random = new SplittableRandom(seed);
        for (int kill = 0; kill < KILLS; kill++) {
            int party = random.nextInt(2);
            int node = random.nextInt(2);
            Runnable[] steps = {
                () -> cluster.killNode(party, node),
                () -> {
                    Kill.coordinator(cluster.party(1 - party));
                    cluster.party(1 - party).startCoordinator();
                }
            };
            int first = random.nextInt(2);
            Round round = rounds.start("crash-" + kill, RoundPlan.of("a", "b"));
            steps[first].run();
            round.publish("a", pairs(0, 100));
            steps[1 - first].run();
            round.publish("b", pairs(100, 200));
            round.await(Waits.TIMEOUT);
            assertThat(round.lookupPresent(pairs(0, 200).keySet()))
                    .as("seed %d", seed)
                    .hasSize(200);
            cluster.party(party).startNode(node);
            cluster.awaitAllReplicasReady(party);
            assertThat(round.lookupPresent(pairs(0, 200).keySet()))
                    .as("seed %d", seed)
                    .hasSize(200);
        }
    }
}
