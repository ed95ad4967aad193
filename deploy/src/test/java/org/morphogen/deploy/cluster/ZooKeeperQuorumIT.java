package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.Waits;

/** ZooKeeper's servers on hosts of their own, with the settings and certificates that we tell operators to use. */
class ZooKeeperQuorumIT {
    private static final String USABLE = "it has no records yet";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Tag("slow")
    void theManualsFormAQuorumAndCheckSaysWhyOthersDoNot() throws Exception {
        play(Manual.class);
    }

    @Test
    @Tag("long")
    void thoseOfKubernetesFormOneButNotWithAnotherName() throws Exception {
        play(Kubernetes.class);
    }

    private void play(Class<? extends ClosedNetwork.Scenario> scenario) throws Exception {
        ClosedNetwork.require(folder, "nft");
        ClosedNetwork.enter(scenario, folder);
    }

    static final class Manual implements ClosedNetwork.Scenario {
        @Override
        public void play(Path folder) throws Exception {
            ManualCluster cluster = new ManualCluster(folder, ManualCluster::nameOf);
            cluster.desk.paste(
                    ManualCluster.indented("certificates make --folder pki ").replace(",10.0.0.23", ""));
            cluster.configureZooKeepers();
            for (String host : ManualCluster.ZOOKEEPERS) {
                cluster.start(host);
            }
            awaitFinding(cluster, "node-a", "zk-1.party.example", USABLE);
            awaitFinding(cluster, "node-a", "zk-3.party.example", "Issue it for zk-3.party.example,10.0.0.23");

            cluster.machine("zk-2").cutIncoming(ManualCluster.address("zk-1"));
            awaitFinding(cluster, "node-a", "zk-1.party.example", "lacks a quorum");
        }
    }

    static final class Kubernetes implements ClosedNetwork.Scenario {
        @Override
        public void play(Path folder) throws Exception {
            ManualCluster cluster = new ManualCluster(folder, Kubernetes::pod);
            String comment = Files.readString(Path.of("kubernetes/kustomization.yaml"));
            cluster.desk.paste(comment.substring(comment.indexOf("#   d="), comment.indexOf("#   head"))
                    .replace("#", ""));
            cluster.desk.paste("morphogen certificates make --folder pki zookeeper:stranger@stranger.example");
            for (String host : ManualCluster.ZOOKEEPERS) {
                cluster.configureZooKeeper(host, "zookeeper", settings());
            }
            cluster.configureZooKeeper(
                    "zk-3",
                    "stranger",
                    settings().replaceFirst("(quorum.keyStore.location=\\S*/)zookeeper-", "$1stranger-"));
            // The stranger is up first, so that it has had its chance once the others serve.
            cluster.start("zk-3");
            awaitFinding(cluster, "node", pod("zk-3"), "lacks a quorum");
            cluster.start("zk-1");
            cluster.start("zk-2");
            awaitFinding(cluster, "node", pod("zk-1"), USABLE);
            awaitFinding(cluster, "node", pod("zk-2"), USABLE);
            assertThat(check(cluster, "node", pod("zk-3"))).contains("lacks a quorum");

            cluster.stop("zk-3");
            cluster.configureZooKeeper("zk-3", "zookeeper", settings());
            cluster.start("zk-3");
            awaitFinding(cluster, "node", pod("zk-3"), USABLE);
        }

        private static String pod(String host) {
            return "zookeeper-" + ManualCluster.ZOOKEEPERS.indexOf(host) + ".zookeeper.morphogen.svc.cluster.local";
        }

        /** The image writes each word of these variables as a line, after its own defaults. */
        private static String settings() throws IOException {
            try (MappingIterator<JsonNode> documents = new YAMLMapper()
                    .readerFor(JsonNode.class)
                    .readValues(Files.readString(Path.of("kubernetes/zookeeper.yaml")))) {
                return documents
                        .readAll()
                        .getLast()
                        .at("/spec/template/spec/containers/0/env")
                        .valueStream()
                        .filter(variable -> variable.path("name").asText().matches("ZOO_SERVERS|ZOO_CFG_EXTRA"))
                        .map(variable -> variable.path("value").asText())
                        .collect(Collectors.joining(
                                " ",
                                "tickTime=2000 initLimit=5 syncLimit=2 admin.enableServer=false dataDir=/var/lib/zookeeper ",
                                ""))
                        .replace(' ', '\n')
                        .replace("/certificates/", "/etc/zookeeper/");
            }
        }
    }

    private static void awaitFinding(ManualCluster cluster, String caller, String server, String finding) {
        await().atMost(Waits.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(check(cluster, caller, server)).contains(finding));
    }

    private static String check(ManualCluster cluster, String caller, String server) throws IOException {
        Path file = Files.writeString(cluster.desk.home().resolve("pki/node.yaml"), """
        {party: 0, nodeId: node-a, listen: "127.0.0.1:7200", dataDirectory: data, memory: 1GiB,
         zookeeper: {servers: ["%s:2281"], keyStore: %s-zookeeper.pem, trustStore: authority.pem}}
        """.formatted(server, caller));
        Launched checked = Launched.inJvm("check", file.toString());
        return checked.out() + checked.err();
    }
}
