package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.hash.Sha256;

/** Runs a copy of the checkout's launcher that takes none of this machine's JDKs, against an Adoptium on loopback. */
class JdkDownloadTest {
    @TempDir
    private Path folder;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer adoptium;
    private volatile String checksum = "";

    @BeforeEach
    void prepare() throws Exception {
        assertThat(sh("""
                mkdir -p .ci deploy/src/release/lib bin jdk-25/bin
                cp "$ROOT/morphogen" . && cp "$ROOT/.ci/jdk.sh" "$ROOT/.ci/progress.sh" .ci
                sed 's/JAVA_VERSION="25/JAVA_VERSION="fake/' "$ROOT/deploy/src/release/lib/launch.sh" >deploy/src/release/lib/launch.sh
                for tool in cat cp curl dirname grep gzip head ln mkdir mktemp touch find readlink rm sed sha256sum shasum tar uname wget; do
                  ! command -v $tool >/dev/null || ln -s "$(command -v $tool)" bin
                done
                echo 'JAVA_VERSION="fake"' >jdk-25/release
                printf '#!/bin/sh\\necho the fetched java runs' >jdk-25/bin/java
                chmod +x jdk-25/bin/java && cp jdk-25/bin/java jdk-25/bin/javac && tar -czf jdk.tar.gz jdk-25
                echo --proxy=socks5h://127.0.0.1:9050 >arguments && echo 'proxy: socks5h://127.0.0.1:9050' >client.yaml
                """)).isEmpty();
        Assumptions.assumeTrue(
                Files.exists(folder.resolve("bin/curl")) || Files.exists(folder.resolve("bin/wget")),
                "needs curl or wget");
        byte[] archive = Files.readAllBytes(folder.resolve("jdk.tar.gz"));
        checksum = Sha256.of(archive).hex();
        adoptium = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        adoptium.createContext("/v3/", call -> {
            String path = call.getRequestURI().getPath();
            requests.add(path);
            call.sendResponseHeaders(200, 0);
            call.getResponseBody()
                    .write(
                            path.startsWith("/v3/binary/")
                                    ? archive
                                    : (checksum + "  jdk.tar.gz\n").getBytes(StandardCharsets.UTF_8));
            call.close();
        });
        adoptium.start();
    }

    @AfterEach
    void stop() {
        Optional.ofNullable(adoptium).ifPresent(server -> server.stop(0));
    }

    @Test
    void fetchesTemurinOnce() throws Exception {
        assertThat(launch("./morphogen demo"))
                .contains("no JDK 25 found", "MORPHOGEN_NO_JDK_DOWNLOAD", "the fetched java runs");
        assertThat(launch("./morphogen gateway @arguments")).isEqualTo("the fetched java runs\n");
        assertThat(requests)
                .hasSize(2)
                .allMatch(path -> path.matches("/v3/(binary|checksum)/version/jdk-25.*/jdk/hotspot/normal/eclipse"));
    }

    @Test
    void aWrongChecksumLeavesNothing() throws Exception {
        checksum = "0".repeat(64);
        assertThat(launch("./morphogen demo"))
                .contains("does not match its checksum", "Install one")
                .doesNotContain("java runs");
        assertThat(folder.resolve("my home/.cache/morphogen")).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"micromamba, 0, 0", "conda, 0, 0", "conda, 1, 2"})
    void prefersCondaUnlessItFails(String tool, int code, int downloads) throws Exception {
        Path fake = Files.writeString(
                folder.resolve("bin/" + tool),
                "#!/bin/sh\nmkdir -p \"$4/lib\"; cp -r jdk-25 \"$4/lib/jvm\"; exit " + code);
        assertThat(fake.toFile().setExecutable(true)).isTrue();

        assertThat(launch("./morphogen demo")).contains("conda-forge", "the fetched java runs");
        assertThat(requests).hasSize(downloads);
    }

    @Test
    void removesOnlyWhatAKilledDownloadLeftLongAgo() throws Exception {
        sh("""
                mkdir -p "my home/.cache/morphogen" && cd "my home/.cache/morphogen"
                mkdir jdk-25.killed jdk-25.active jdk-25.in-use
                touch jdk-25.active/unfinished
                touch -t 200001010000 jdk-25.killed/unfinished jdk-25.in-use
                """);

        assertThat(launch("./morphogen demo")).contains("the fetched java runs");
        assertThat(folder.resolve("my home/.cache/morphogen").toFile().list())
                .contains("jdk-25.active", "jdk-25.in-use")
                .doesNotContain("jdk-25.killed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MORPHOGEN_NO_JDK_DOWNLOAD=1 ./morphogen demo",
                "MORPHOGEN_JAVA_HOME=. ./morphogen demo",
                "./morphogen gateway --proxy socks5h://127.0.0.1:9050",
                "./morphogen query --proxy=socks5h://127.0.0.1:9050",
                "./morphogen gateway @arguments",
                "./morphogen gateway --config client.yaml",
                "./morphogen gateway --config=client.yaml"
            })
    void fetchesNothing(String command) throws Exception {
        assertThat(launch(command)).containsPattern("no Java 25 found|is not Java 25");
        assertThat(requests).isEmpty();
    }

    private String launch(String command) throws IOException {
        return sh(
                "env -i PATH=\"$PWD/bin\" HOME=\"$PWD/my home\" MORPHOGEN_NO_BUILD=1 MORPHOGEN_ADOPTIUM_API=http://127.0.0.1:"
                        + adoptium.getAddress().getPort() + " " + command);
    }

    private String sh(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script)
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().put("ROOT", Path.of("..").toAbsolutePath().toString());
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
