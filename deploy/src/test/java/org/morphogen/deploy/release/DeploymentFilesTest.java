package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.ClientSettings;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.node.NodeSettings;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

/** The settings in the files for containers, and the examples, are ones that the processes take. */
class DeploymentFilesTest {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final Map<String, Class<? extends Record>> KINDS = Map.of(
            "coordinator", CoordinatorSettings.class,
            "node", NodeSettings.class,
            "client", ClientSettings.class,
            "admin", AdminSettings.class);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"coordinator-0", "coordinator-1", "node-0", "node-1"})
    void settingsOfComposeAreRight(String service) throws IOException {
        JsonNode compose = YAML.readTree(Path.of("compose.yaml").toFile());
        String kind = service.substring(0, service.indexOf('-'));
        Map<String, String> environment = new HashMap<>();
        compose.at("/services/" + service + "/environment")
                .properties()
                .forEach(value ->
                        environment.put(value.getKey(), value.getValue().asText()));
        String content = compose.at("/configs")
                .path(kind + ".yaml")
                .path("content")
                .asText()
                .replace("$$", "$");
        Record settings = load(Files.writeString(folder.resolve("settings.yaml"), content), kind, environment);
        String party = service.substring(service.length() - 1);
        assertThat(environment.get("PARTY")).isEqualTo(party);
        String ports = compose.at("/services/party-" + party + "/ports").toString();
        int first = 8100 + 10 * Integer.parseInt(party);
        assertThat(ports).contains("127.0.0.1:%1$d-%2$d:%1$d-%2$d".formatted(first, first + 1));
        int web = kind.equals("coordinator") ? first : first + 1;
        assertThat(web(settings).advertise()).contains(new Endpoint("localhost", web));
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator", "node"})
    void settingsOfKubernetesAreRight(String kind) throws IOException {
        Record settings = settingsInKubernetes(kind);

        assertThat(settings.toString()).contains(kind + "-3");
        assertThat(clients(settings).advertise()).contains(new Endpoint(kind + "-3.party.example", 443));
        assertThat(web(settings).advertise()).contains(new Endpoint(kind + "-3.party.example", 8443));
    }

    @Test
    void thePartyInKubernetesFollowsAChainKnowsTheOtherPartyAndBacksUp() throws IOException {
        CoordinatorSettings settings = (CoordinatorSettings) settingsInKubernetes("coordinator");

        assertThat(settings.ethereumNode()).isPresent();
        assertThat(settings.spareEthereumNodes()).hasSize(1);
        assertThat(settings.otherParty().orElseThrow().coordinators())
                .contains(new Endpoint("coordinator-0.other-party.example", 443));
        assertThat(container("coordinator").findValuesAsText("mountPath"))
                .contains(settings.backups().orElseThrow().to());
    }

    private static Record settingsInKubernetes(String kind) throws IOException {
        return load(Path.of("kubernetes/settings", kind + ".yaml"), kind, environment(kind));
    }

    private static JsonNode container(String kind) throws IOException {
        return YAML.readerFor(JsonNode.class)
                .<JsonNode>readValues(Path.of("kubernetes", kind + ".yaml").toFile())
                .readAll()
                .getLast()
                .at("/spec/template/spec/containers/0");
    }

    /** What Kubernetes fills in is the name of the fourth pod. */
    private static Map<String, String> environment(String kind) throws IOException {
        Map<String, String> environment = new HashMap<>();
        container(kind)
                .get("env")
                .forEach(one -> environment.put(
                        one.get("name").asText(), one.path("value").asText(kind + "-3")));
        return environment;
    }

    private static ClientListenerSettings clients(Record settings) {
        return switch (settings) {
            case CoordinatorSettings coordinator -> coordinator.clients().orElseThrow();
            case NodeSettings node -> node.clients().orElseThrow();
            default -> throw new IllegalArgumentException(settings.toString());
        };
    }

    private static WebSocketSettings web(Record settings) {
        return switch (settings) {
            case CoordinatorSettings coordinator -> coordinator.web().orElseThrow();
            case NodeSettings node -> node.web().orElseThrow();
            default -> throw new IllegalArgumentException(settings.toString());
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator", "node"})
    void kubernetesLeavesRoomForTheLargestHeap(String kind) throws IOException {
        int limit = gibibytes(container(kind).at("/resources/limits/memory").asText());
        int chunks = gibibytes(environment(kind).getOrDefault("CHUNK_MEMORY", "0"));

        // JvmSizingTest shows that these 13 GiB give a heap of 11.
        assertThat(limit - chunks).isEqualTo(13);
    }

    /** ZooKeeperPurgeIT runs the manual's settings. */
    @Test
    void zooKeeperInKubernetesPurgesAsInTheManual() throws IOException {
        Map<String, String> environment = environment("zookeeper");
        List<String> settings = new ArrayList<>(
                List.of(environment.getOrDefault("ZOO_CFG_EXTRA", "").split(" ", -1)));
        settings.add("autopurge.purgeInterval=" + environment.get("ZOO_AUTOPURGE_PURGEINTERVAL"));

        assertThat(Files.readAllLines(Path.of("../docs/operating/own-cluster.md")).stream()
                        .map(String::strip))
                .filteredOn(line -> line.matches("(autopurge|snapSize|preAlloc)\\S+"))
                .hasSize(3)
                .isSubsetOf(settings);
    }

    private static int gibibytes(String size) {
        return Integer.parseInt(size.replaceAll("\\D", ""));
    }

    @Test
    void settingsOfAdministratorsInKubernetesAreRight() {
        Record settings = load(Path.of("kubernetes/settings/admin.yaml"), "admin", Map.of());
        assertThat(settings.toString()).contains("coordinator-0", "coordinator-1");
    }

    /** Makes what {@code kubectl apply -k} sends. */
    private Path kustomize(Path files) throws Exception {
        boolean installed = Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(path -> Files.isExecutable(Path.of(path, "kustomize")));
        assumeTrue(installed || "true".equals(System.getenv("CI")), "needs kustomize");
        Path out = folder.resolve("documents.yaml");
        Process kustomize = new ProcessBuilder("kustomize", "build", files.toString())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        int code = kustomize.waitFor();
        assertThat(code).as(Files.readString(out)).isZero();
        return out;
    }

    @Test
    void aComponentGivesTheNodesGpus() throws Exception {
        Path copy = folder.resolve("kubernetes");
        FileUtils.copyDirectory(Path.of("kubernetes").toFile(), copy.toFile());
        Files.writeString(copy.resolve("kustomization.yaml"), "components: [gpu]\n", StandardOpenOption.APPEND);

        assertThat(Files.readString(kustomize(copy)).split("\n---\n", -1))
                .filteredOn(document -> document.contains("nvidia.com/gpu: 1"))
                .singleElement()
                .asString()
                .contains("/settings/node.yaml", "value: cuda", "name: PARTY")
                .doesNotContain("value: auto", "173Gi");
    }

    @Test
    void filesOfKubernetesFitTogether() throws Exception {
        Path out = kustomize(Path.of("kubernetes"));
        String documents = Files.readString(out);
        assertThat(documents).contains("kind: StatefulSet", "name: node-3", "image: morphogen:");
        assertThat(documents).as("only the Prometheus Operator knows this kind").doesNotContain("kind: PodMonitor");
        assertThat(Path.of("kubernetes/monitoring.yaml")).content().contains("kind: PodMonitor");
        assertThat(documents.split("\n---\n", -1))
                .filteredOn(document -> document.contains("kind: StatefulSet"))
                .hasSize(3)
                .allSatisfy(pods -> assertThat(pods)
                        .contains("runAsNonRoot: true", "RuntimeDefault", "allowPrivilegeEscalation: false", "- ALL"));
        requireOpenPorts(out);
    }

    /** Whoever comes from outside reaches the ports of {@code clients} and {@code web}, and no other. */
    private static void requireOpenPorts(Path documents) throws IOException {
        List<JsonNode> all = YAML.readerFor(JsonNode.class)
                .<JsonNode>readValues(documents.toFile())
                .readAll();
        assertThat(all)
                .filteredOn(document -> document.at("/spec/type").asText().equals("LoadBalancer"))
                .hasSize(6)
                .allSatisfy(service -> assertThat(service.at("/spec/ports"))
                        .extracting(port -> port.path("targetPort").asInt())
                        .containsExactly(7443, 8443));
        assertThat(all.stream()
                        .flatMap(document -> document.at("/spec/ingress").valueStream())
                        .filter(rule -> !rule.has("from"))
                        .flatMap(rule -> rule.path("ports").valueStream())
                        .map(port -> port.path("port").asInt()))
                .containsExactly(7443, 8443);
    }

    @Test
    void examplesAreRight() throws IOException {
        try (Stream<Path> examples = Files.list(Path.of("src/release/examples"))) {
            assertThat(examples.filter(file -> file.toString().endsWith(".yaml")))
                    .hasSize(KINDS.size())
                    .allSatisfy(file -> load(
                            file,
                            file.getFileName().toString().replace(".yaml", ""),
                            Map.of("MORPHOGEN_DATA", "/data")));
        }
    }

    /** Operators take over what the examples have in comments, in the place of what stands above. */
    @ParameterizedTest
    @ValueSource(strings = {"coordinator", "node"})
    void whatExamplesSuggestIsRight(String kind) throws IOException {
        String example = Files.readString(Path.of("src/release/examples", kind + ".yaml"));
        String suggested = example.lines()
                .filter(line -> line.matches("# +\\w+:.*"))
                .map(line -> line.substring(2))
                .collect(Collectors.joining("\n"));
        ObjectNode settings = (ObjectNode) YAML.readTree(example);
        settings.setAll((ObjectNode) YAML.readTree(suggested));
        Path file = folder.resolve("settings.yaml");
        YAML.writeValue(file.toFile(), settings);
        Record loaded = load(file, kind, Map.of("MORPHOGEN_DATA", "/data"));
        assertThat(clients(loaded).advertise()).contains(new Endpoint(kind + "-a.party.example", 443));
        assertThat(web(loaded).advertise()).contains(new Endpoint(kind + "-a.party.example", 8443));
    }

    private static Record load(Path file, String kind, Map<String, String> environment) {
        return SettingsFile.explain(file, Objects.requireNonNull(KINDS.get(kind)), environment)
                .settings();
    }
}
