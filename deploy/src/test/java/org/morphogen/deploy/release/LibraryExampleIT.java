package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethFollowers;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.fixture.Waits;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.settings.ByteSize;
import org.morphogen.transport.Endpoint;

/** The example project finds the library by its coordinates, as a project of one's own does. */
class LibraryExampleIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern OWN =
            Pattern.compile("<artifactId>morphogen</artifactId>\\s*<version>([^<]*)</version>");

    private static final String NETTY_4_1 =
            "<dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><version>4.1.140.Final</version></dependency>";

    @TempDir
    private Path folder;

    @Test
    void itNamesTheVersionThatStandsBesideIt() throws IOException {
        String wanted = "<version>" + version() + "</version>";
        assertThat(Files.readString(ROOT.resolve("client-lib/example/pom.xml"))).contains(wanted);
        assertThat(Files.readString(ROOT.resolve("docs/client.md"))).contains(wanted);
    }

    @Test
    void mavenBuildsItAndItReadsABalanceWithItsOwnDependenciesAlone() throws Exception {
        buildAndRun(/* ownNetty= */ false);
    }

    @Test
    @Tag("long")
    void soItDoesBesideAnotherNetty() throws Exception {
        buildAndRun(/* ownNetty= */ true);
    }

    @Test
    void theManualQuotesTheExampleWithWeb3j() throws IOException {
        String manual = Files.readString(ROOT.resolve("docs/client.md"));
        String quoted = manual.substring(manual.indexOf("OkHttpClient http"));

        assertThat(ROOT.resolve("client-lib/example-web3j/src/main/java/example/PrivateCall.java"))
                .content()
                .containsIgnoringWhitespaces(quoted.substring(0, quoted.indexOf("```")));
    }

    @Test
    @Tag("long")
    void web3jReadsABalanceAndCallsAContractThroughAGateway() throws Exception {
        assumeTrue(Geth.program().isPresent(), "needs geth, which ./morphogen test --all installs where Go is");
        FileUtils.copyDirectory(
                ROOT.resolve("client-lib/example-web3j").toFile(),
                folder.resolve("example").toFile());
        build(folder.resolve("repository"));
        GethGenesis genesis = new GethGenesis().contract(SmallChain.CONTRACT, "0x600160020160005260206000f3", 1);
        ClusterPlan plan =
                new ClusterPlan(TestLauncher.path(), folder.resolve("parties"), 1, 1, new ByteSize(64 << 20));
        try (GethFollowers parties = new GethFollowers(Geth.program().orElseThrow(), plan, genesis, 2, "")) {
            LocalCluster cluster = parties.cluster();
            Endpoint listen = cluster.freeEndpoint();
            Path log = folder.resolve("gateway.log");
            List<String> options = List.of(
                    "gateway",
                    "--config=" + cluster.clientSettings(),
                    "--listen=" + listen,
                    "--folder=" + folder.resolve("wallet"),
                    "--max-age=0");
            ChildProcess gateway = ChildProcess.start(TestLauncher.path(), "gateway", log, options);
            try {
                await().atMost(Waits.TIMEOUT).until(() -> Files.readString(log).contains("Answers rest on"));

                assertThat(run("example.PrivateCall", "http://" + listen, SmallChain.CONTRACT, "0x"))
                        .contains("1000000 wei; the call returns 0x%064x".formatted(3));
            } finally {
                gateway.stop();
            }
        }
    }

    private void buildAndRun(boolean ownNetty) throws Exception {
        Path repository = folder.resolve("repository");
        String version = version();
        install(repository, "morphogen", version, ROOT.resolve("pom.xml"));
        install(repository, "morphogen-protocol", version, ROOT.resolve("proto/pom.xml"));
        install(repository, "morphogen-client", version, ROOT.resolve("client-lib/pom.xml"));
        copy(ROOT.resolve("client-lib/example"), folder.resolve("example"));

        if (ownNetty) {
            Path pom = folder.resolve("example/pom.xml");
            Files.writeString(pom, Files.readString(pom).replace("<dependencies>", "<dependencies>" + NETTY_4_1));
        }
        build(repository);

        assertThat(folder.resolve("example/target/dependency").toFile().list())
                .as("only the light client needs BouncyCastle")
                .noneMatch(jar -> jar.startsWith("bc"))
                .as("the library brings no plain Netty")
                .filteredOn(jar -> jar.startsWith("netty-"))
                .allMatch(jar -> ownNetty && jar.contains("-4.1."));
        assertThat(balanceByExample())
                .contains("10 wei at block", "FINE")
                .as("the shaded Netty logs no frame")
                .doesNotContain("OUTBOUND", "INBOUND");
    }

    private void build(Path repository) throws Exception {
        Process maven = new ProcessBuilder(
                        ROOT.resolve("mvnw").toString(),
                        "-B",
                        "-ntp",
                        "-f",
                        folder.resolve("example/pom.xml").toString(),
                        "-Dmaven.repo.local=" + repository,
                        // What this build has downloaded need not be downloaded again.
                        "-Dmaven.repo.local.tail=" + Path.of(System.getProperty("user.home"), ".m2", "repository"),
                        "-Dmaven.repo.local.tail.ignoreAvailability=true",
                        "compile",
                        "org.apache.maven.plugins:maven-dependency-plugin:3.10.0:copy-dependencies")
                .redirectErrorStream(true)
                .start();
        maven.getOutputStream().close();
        String said = new String(maven.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(maven.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(maven.exitValue()).as(said).isZero();
    }

    private String balanceByExample() throws IOException {
        try (LocalCluster cluster = SmallParties.serve(new SmallChain(0), TestLauncher.path(), folder)) {
            return run(
                    "-Djava.util.logging.config.file=" + logEverything(),
                    "example.PrivateBalance",
                    cluster.clientSettings().toString(),
                    SmallChain.CONTRACT);
        }
    }

    private String run(String... arguments) throws IOException {
        Path built = folder.resolve("example/target");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                built.resolve("classes") + ":" + built.resolve("dependency/*")));
        command.addAll(List.of(arguments));
        Process example = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(example.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private Path logEverything() throws IOException {
        return Files.writeString(
                folder.resolve("logging.properties"),
                "handlers=java.util.logging.ConsoleHandler\n.level=ALL\njava.util.logging.ConsoleHandler.level=ALL\n");
    }

    private static String version() throws IOException {
        Matcher own = OWN.matcher(Files.readString(ROOT.resolve("pom.xml")));
        assertThat(own.find()).isTrue();
        return own.group(1);
    }

    /** Puts an artifact of this build where Maven looks for installed ones. */
    private static void install(Path repository, String name, String version, Path pom) throws IOException {
        Path to = Files.createDirectories(
                repository.resolve("org/morphogen").resolve(name).resolve(version));
        Files.copy(pom, to.resolve(name + "-" + version + ".pom"));
        Path jar = Path.of("target/morphogen/lib", name + "-" + version + ".jar");
        if (Files.exists(jar)) {
            Files.copy(jar, to.resolve(jar.getFileName()));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Path source = from.resolve("src/main/java/example/PrivateBalance.java");
        Files.createDirectories(to.resolve("src/main/java/example"));
        Files.copy(from.resolve("pom.xml"), to.resolve("pom.xml"));
        Files.copy(source, to.resolve(from.relativize(source)));
    }
}
