package org.morphogen.bench.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.bench.endurance.Quantity;
import org.morphogen.bench.headline.Headline;
import org.morphogen.bench.measure.Report;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.engine.NativeEngine;
import picocli.CommandLine;

/** Tests that each benchmark runs, with small sizes. It does not check the speed. */
class BenchCommandTest {
    @TempDir
    private Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void scanWritesItsReports() throws Exception {
        Path json = folder.resolve("scan.json");
        Path svg = folder.resolve("scan.svg");
        int code = run(
                "scan",
                "--memory=3MiB",
                "--row-bytes=32,1024",
                "--iterations=1",
                "--engine=scalar",
                "--json=" + json,
                "--svg=" + svg);

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString())
                .contains("scalar, 32 B rows", "scalar, 1024 B rows")
                .doesNotContain("goal");
        JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertThat(report.get("results")).hasSize(2);
        assertThat(report.at("/results/0/figure/median").asDouble()).isPositive();
        assertThat(report.at("/machine/processors").asInt()).isPositive();
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(svg.toFile())
                        .getElementsByTagName("rect")
                        .getLength())
                .isEqualTo(2);
    }

    @Test
    void batchMeasuresEveryEngineThatRuns() {
        int code = run("batch", "--memory=1MiB", "--row-bytes=64", "--keys=9", "--threads=1", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("scalar, 9 keys").contains("vector, 9 keys");
    }

    @Test
    @Tag("slow")
    void passesComparesCodesAndEngines() {
        assumeTrue(NativeEngine.find() instanceof EngineAvailability.Available, "needs a C compiler");

        int code = run("passes", "--memory=1MiB", "--row-bytes=2048", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("one pass of 4 x 256 keys", "Java, 85 x 8 keys in 3 folds", "in 8 lanes");
    }

    @Test
    @Tag("slow")
    void narrowComparesTheTwoEngines() {
        assumeTrue(NativeEngine.find() instanceof EngineAvailability.Available, "needs a C compiler");

        int code = run("narrow", "--memory=1MiB", "--keys=9", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("9 keys", "ms, vector");
    }

    /** The parties' processes need the jars that Maven's phase {@code package} makes. */
    @Test
    @Tag("slow")
    void browserAsksTwoParties() {
        assumeTrue(
                Stream.of("deploy/target/morphogen/lib", "client-lib/typescript/node_modules")
                                .allMatch(needed -> Files.isDirectory(Path.of("..", needed)))
                        || "true".equals(System.getenv("CI")),
                "needs ./morphogen test, and: npm ci --ignore-scripts --prefix client-lib/typescript");
        int code = run("browser", "--accounts=2000", "--slots=100", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("first read of a page").contains("without the client's pauses");
    }

    @Test
    @Tag("long")
    void everyInterfaceIsTimed() {
        assumeTrue(Geth.program().isPresent(), "needs geth, which ./morphogen test --long installs where Go is");

        int code =
                run("interfaces", "--blocks=10", "--iterations=1", "--only=version|query|rare contract|inner|library");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString())
                .contains(
                        "command: --version",
                        "command: query",
                        "gateway: inner calls, 1000",
                        "library: cached balances",
                        "provider: logs of a rare contract, blocks, 10");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void gethFeedsAParty(boolean largeTrace) {
        assumeTrue(Geth.program().isPresent(), "needs geth, which ./morphogen test --long installs where Go is");

        int code = run("geth", "--transactions=20", "--warm-ups=0", "--iterations=1", "--large-trace=" + largeTrace);

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString())
                .contains(largeTrace ? "the large trace, 49 million gas" : "a block by its access list");
    }

    @Test
    @Tag("long")
    void aPollOfTheLightClientIsComparedWithOneSignature() {
        int code = run("light-client", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("one bare BLS verification", "change of committee, 342 signers");
    }

    @Test
    @Tag("slow")
    void lanesAreComparedWithPlainKeys() {
        int code = run("lanes", "--memory=16MiB", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("256 rows of 560 B at 12 x 22, throughput", "8 rows of 4096 B in 3 folds");
    }

    @Test
    void speedUpsOnMainnetAreComputedAndPlotted() throws Exception {
        Path plot = folder.resolve("shards.svg");
        Path json = folder.resolve("shards.json");

        int code = run("shards", "--parts=computed", "--svg=" + plot, "--json=" + json);

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("12 nodes, mainnet", "grown from one");
        assertThat(plot).content().contains("6 nodes");
        double[] least = {2.8, 5.2, 9.5};
        List<Double> published = figures(json, "nodes, mainnet");
        List<Double> grown = figures(json, "grown from one");
        // Each of 3, 6 and 12 nodes has a figure for an account, and one for an estimate.
        for (int i = 0; i < 2 * least.length; i++) {
            assertThat(published.get(i)).isGreaterThanOrEqualTo(least[i / 2]);
            assertThat(grown.get(i)).isGreaterThanOrEqualTo(0.9 * least[i / 2]);
        }
    }

    /** Counts do not depend on the machine, so a test can bound them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("long")
    void realPartiesDivideEachRead(int replicas) throws Exception {
        Path json = folder.resolve("shards.json");

        int code = run(
                "shards",
                "--parts=counted",
                "--nodes=3",
                "--accounts=20000",
                "--replicas=" + replicas,
                "--json=" + json);

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("3 nodes, counted: an estimate's scans");
        assertThat(figures(json, "scans")).hasSize(2).allMatch(speedUp -> speedUp >= 2.7);
        assertThat(figures(json, "the client's bytes")).hasSize(2).allMatch(ratio -> ratio <= 1.05);
    }

    @Test
    @Tag("long")
    void twoNodesAreTimedAgainstOne() {
        int code = run("shards", "--parts=timed", "--nodes=2", "--memory=32MiB", "--seconds=1", "--iterations=1");
        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("2 nodes over one", "saturated throughput");
    }

    @Test
    void aSimulatedServerCarriesFewWalletsAndNotVeryMany() {
        int code = run(
                "sizing",
                "--tables=0.05,1,0.2,4,0.01",
                "--bandwidth=10",
                "--arithmetic=200",
                "--wallets=1,100000",
                "--iterations=9");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString())
                .containsSubsequence("1 wallets, simulated", "1.00", "100000 wallets", "the queue overflows");
    }

    @Test
    @Tag("long")
    void aSimulatedServersLargestCrowdIsFound() {
        int code = run("sizing", "--tables=0.05,1,0.2,4,0.01", "--bandwidth=10", "--arithmetic=200", "--iterations=9");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("wallets carried", "a new unlisted call", "a real estimate");
    }

    @Test
    @Tag("long")
    void theIngressIsComparedWithANodesOwnPort() {
        int code = run("ingress", "--memory=16MiB", "--seconds=1", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("both with TLS", "in plain text");
    }

    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aWalletMakesItsJourneys() {
        int code = run("wallet", "--leaves=300000", "--minutes=2", "--line=1000,1000,2");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString())
                .contains("1,000 tokens by checker", "on the line", "the session: keys a row", "most resident memory")
                .containsPattern("its views +0\\.\\d+ MB .* whole views: (?!0\\.00)")
                .contains("the fork is amsterdam", "Aave's page with 8 reserves", "its bytes on mainnet, computed")
                .containsPattern("one balance .* 1 of 1 waves, 2 round trips")
                .doesNotContain("with access lists");
    }

    @Test
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void realTransactionsAreReplayed() {
        Path file = Path.of(System.getProperty("mainnetCalls", "")).resolve("calls.json.gz");
        assumeTrue(Files.exists(file), "needs the test set mainnet-calls");
        Path plot = folder.resolve("waves.svg");

        int code = run(
                "wallet",
                "--transactions=" + file,
                "--transactions=" + file.resolveSibling("calls-2026.json.gz"),
                "--sample=4",
                "--plot=" + plot);

        assertThat(code).as(out + " " + err).isZero();
        assertThat(out.toString())
                .containsPattern("mean waves +[1-9]")
                .containsPattern("after a restart +[1-9]")
                .containsSubsequence("of calls.json.gz", "of calls-2026.json.gz", "the provider's roundPause");
        assertThat(plot).content().contains("real transactions");
    }

    @Test
    @Tag("long")
    void underOsakaTheSessionIsComparedWithAmsterdams() {
        int code = run("wallet", "--leaves=300000", "--fork=osaka", "--journeys=session", "--minutes=1", "--line=none");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("the fork is osaka", "its keys over those with access lists");
    }

    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aCrowdReplaysAWallet() {
        int code = run("crowd", "--leaves=300000", "--shards=2", "--wallets=8", "--seconds=15", "--iterations=1");

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString())
                .contains("2 shards: wallets carried", "16 answers checked", "the busiest node's work over the mean");
    }

    /** The state grows by a tenth, past the size at which the account trie's groups split. */
    @Test
    @Tag("long")
    void aPartyEnduresGrowthAndRestarts() throws Exception {
        assumeTrue(
                Files.isDirectory(Path.of("../deploy/target/morphogen/lib")) || "true".equals(System.getenv("CI")),
                "needs ./morphogen test");
        Path plot = folder.resolve("plot.svg");

        int code = run("endurance", "growth", "--divide=256", "--blocks=550", "--plot=" + plot);

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("node: MB of live heap", "read after SIGTERM", "read after kill -9");
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(plot.toFile())
                        .getElementsByTagName("polyline")
                        .getLength())
                .isEqualTo(3 * Quantity.values().length);
    }

    @ParameterizedTest
    @CsvSource({"nine-days, 1, 1000, gateway: open files", "catch-up, 64, 300, backed up"})
    @Tag("long")
    void aPartyEndures(String scenario, int divisor, int blocks, String expected) {
        int code = run("endurance", scenario, "--divide=" + divisor, "--blocks=" + blocks);

        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains(expected);
    }

    @Test
    @Tag("long")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theHeadlineBenchmarksWriteTheirFiguresAndPlots() throws IOException {
        int code = run("headline", "--trial", "--out=" + folder);

        assertThat(code).as(err.toString()).isZero();
        assertThat(folder.resolve("figures.txt"))
                .content()
                .containsSubsequence(
                        "bench scan", "bench epochs", "bench shards", "the design's targets", "two generations")
                .doesNotContain(folder.toString());
        for (Headline benchmark : Headline.values()) {
            Report report = Report.readJson(folder.resolve(benchmark.fileName() + ".json"));
            assertThat(report.results()).allMatch(result -> result.goal().isEmpty());
        }
        assertThat(folder.resolve("proof.svg")).content().contains("accounts with proofs");
        assertThat(folder.resolve("targets.svg")).content().contains("a scan for one lookup");
    }

    @Test
    void theHeadlineBenchmarksDoNotBeginWithoutAFolder() throws Exception {
        Path file = Files.writeString(folder.resolve("notes"), "kept");

        assertThat(run("headline", "--out=" + file)).isNotZero();

        assertThat(err.toString()).contains("--out", "Name a folder").doesNotContain("1 of");
        assertThat(file).hasContent("kept");
    }

    @ParameterizedTest
    @EnumSource
    void eachHeadlineBenchmarkTakesItsArguments(Headline benchmark) {
        for (boolean trial : new boolean[] {false, true}) {
            List<String> arguments = benchmark.arguments("scalar", trial);

            assertThat(Main.commandLine()
                            .parseArgs(arguments.toArray(String[]::new))
                            .subcommand()
                            .commandSpec()
                            .name())
                    .isEqualTo(arguments.getFirst());
        }
    }

    @Test
    void wrongOptionsAreWrongUsage() {
        assertThat(run("endurance", "forever")).isEqualTo(2);
        assertThat(err.toString()).contains("forever", "nine-days");
        assertThat(run("crowd", "--shards=0")).isEqualTo(2);
        assertThat(err.toString()).contains("--shards 1 to 8");
        assertThat(run("scan", "--engine=steam")).isEqualTo(2);
        assertThat(err.toString()).contains("steam");
        assertThat(run("scan", "--memory=lots")).isNotZero();
        assertThat(err.toString()).contains("lots");
        assertThat(run("wallet", "--journeys=listed,moon")).isEqualTo(2);
        assertThat(err.toString()).contains("moon", "unlisted-1000");
        assertThat(run("wallet", "--fork=prague")).isEqualTo(2);
        assertThat(err.toString()).contains("prague", "AMSTERDAM");
        assertThat(run("sizing", "--levels=7")).isEqualTo(2);
        assertThat(err.toString()).contains("--levels must be 8 to 64");
        assertThat(run("wallet", "--sample=3")).isEqualTo(2);
        assertThat(err.toString()).contains("need --transactions");
    }

    private static List<Double> figures(Path json, String partOfName) throws IOException {
        return Report.readJson(json).results().stream()
                .filter(result -> result.name().contains(partOfName))
                .map(result -> result.figure().median())
                .toList();
    }

    private int run(String... arguments) {
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(out, true));
        commandLine.setErr(new PrintWriter(err, true));
        return commandLine.execute(arguments);
    }
}
