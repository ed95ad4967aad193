package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.genesis.Genesis;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.settings.ByteSize;

/** A node, a coordinator and the clients run with OpenTelemetry's agent, started as the operators' guide says. */
@Tag("long")
class TracesIT {
    private static final Pattern OPTIONS = Pattern.compile("MORPHOGEN_JAVA_OPTS=\"(-javaagent[^\"]+)\"");

    @TempDir
    private Path folder;

    @Test
    void oneTraceLeadsFromTheCommandToTheNodesAndTellsNoSecret() throws Exception {
        String account = Genesis.balances().keySet().iterator().next();
        try (TraceCollector collector = new TraceCollector()) {
            ClusterPlan plan = new ClusterPlan(launcher(collector), folder, 1, 1, new ByteSize(64 << 20));
            try (RunningCluster cluster =
                    RunningCluster.startInJvmBut(Set.of("coordinator-0", "node-0a"), plan, "", "")) {
                cluster.publishGenesis();
                run(
                        collector,
                        "digests",
                        "admin",
                        "--coordinator=" + cluster.party(0).coordinator(),
                        "digests");
                run(
                        collector,
                        "query",
                        "query",
                        "--config=" + cluster.clientSettings(),
                        "--table=" + MainnetGenesis.TABLE,
                        account);

                await().untilAsserted(() -> assertThat(collector.processesOfTraces())
                        .contains(Set.of("digests", "coordinator", "node"))
                        .anyMatch(processes -> processes.contains("query")));
            }

            assertThat(collector.everything().toLowerCase(Locale.ROOT))
                    .contains("morphogen")
                    .doesNotContain(account.replace("0x", ""));
        }
    }

    @Test
    void forwardedQueriesAppearAsCallsBetweenNodes() throws Exception {
        try (TraceCollector collector = new TraceCollector()) {
            ClusterPlan plan = new ClusterPlan(launcher(collector), folder, 2, 1, new ByteSize(64 << 20));
            try (RunningCluster cluster = RunningCluster.startInJvmBut(Set.of("node-0a", "node-0b"), plan, "", "")) {
                cluster.publishGenesis();
                try (MorphogenClient client = cluster.connect()) {
                    new GenesisLookups(client, 4).once();
                }
                cluster.party(0).nodeProcess(1).orElseThrow().stop();
                await().untilAsserted(() -> assertThat(collector.everything()).contains("ForwardService/Forward"));
            }
        }
    }

    private void run(TraceCollector collector, String name, String... arguments) throws Exception {
        Launched run = Launched.run(folder, Map.of("MORPHOGEN_JAVA_OPTS", options(name, collector)), arguments);
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
    }

    /** Returns a launcher that traces the first party's coordinator and node, each under the name of its command. */
    private Path launcher(TraceCollector collector) throws Exception {
        Path script = folder.resolve("traced");
        Files.writeString(script, """
                #!/bin/sh
                case "$*" in *party-0/coordinator.yaml* | *party-0/node-*) MORPHOGEN_JAVA_OPTS="%s" ;; esac
                exec %s "$@"
                """.formatted(options("$1", collector), TestLauncher.path()));
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return script;
    }

    /** Returns the options of the guide, with names and places of this test. */
    private static String options(String name, TraceCollector collector) throws Exception {
        Matcher options = OPTIONS.matcher(Files.readString(Path.of("../docs/operating/monitoring.md")));
        assertThat(options.find()).isTrue();
        return options.group(1)
                .replaceAll("\\\\\\s+", "")
                .replace(
                        "opentelemetry-javaagent.jar",
                        Path.of("target/tracing/opentelemetry-javaagent.jar")
                                .toAbsolutePath()
                                .toString())
                .replace("node-a", name)
                .replace("http://collector:4318", collector.url())
                .concat(" -Dotel.bsp.schedule.delay=200 -Dotel.metrics.exporter=none -Dotel.logs.exporter=none")
                .concat(" -XX:TieredStopAtLevel=1");
    }
}
