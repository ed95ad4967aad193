package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.party.process.FreePorts;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

/** One {@code morphogen party} on loopback, which a test starts, kills and starts again. */
final class PartyService implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final int PRIVATE_PORTS = 12;

    private final Path folder;
    private final Path log;
    private final Endpoint listen;
    private Path launcher = TestLauncher.path();
    private Optional<ChildProcess> process = Optional.empty();

    PartyService(Path folder, FreePorts ports) {
        this(folder, Path.of(folder + ".log"), ports);
    }

    PartyService(Path folder, Path log, FreePorts ports) {
        this(folder, log, ports.consecutive(1 + PRIVATE_PORTS));
    }

    /** The party also takes the ports that follow {@code listen}. */
    PartyService(Path folder, Path log, Endpoint listen) {
        this.folder = folder;
        this.log = log;
        this.listen = listen;
    }

    Endpoint listen() {
        return listen;
    }

    /** Sets the release that the next start runs. */
    void install(Path release) {
        launcher = release;
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    void start(String... options) throws IOException {
        Files.deleteIfExists(log);
        List<String> command = new ArrayList<>(List.of("party", "--folder=" + folder, "--listen=" + listen));
        command.addAll(List.of(options));
        process = Optional.of(ChildProcess.start(launcher, "party", log, command));
    }

    /** Runs a command that must fail, and returns its one message. */
    String refusal(String... options) throws IOException {
        start(options);
        awaitExit();
        assertThat(output()).containsOnlyOnce("error: ").doesNotContain("Exception");
        return output().substring(output().indexOf("error: "));
    }

    void awaitExit() {
        await().atMost(TIMEOUT).until(() -> !process.orElseThrow().isAlive());
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void awaitLine(String text) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            process.orElseThrow().requireAlive();
            assertThat(output()).contains(text);
        });
    }

    /** Kills the party's own process, and leaves its children behind. */
    void kill() {
        process.orElseThrow().kill();
    }

    /** Kills all of the party's processes, as a power cut would. */
    void killAll() {
        List<ProcessHandle> children = handle().descendants().toList();
        kill();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    void killServer(String name) throws IOException {
        server(name).destroyForcibly();
    }

    ProcessHandle server(String name) throws IOException {
        String recorded = Files.readString(file("run/" + name + ".pid"));
        return handle().children()
                .filter(child -> recorded.startsWith(child.pid() + " "))
                .findFirst()
                .orElseThrow();
    }

    ProcessHandle handle() {
        return ProcessHandle.of(process.orElseThrow().pid()).orElseThrow();
    }

    /** Returns the status, or an empty one while the coordinator does not answer. */
    PartyStatus status() {
        try {
            return new AdminClient(
                            List.of(new Endpoint(listen.host(), listen.port() + 1)),
                            SettingsFile.load(file("admin.yaml"), AdminSettings.class)
                                    .tls(),
                            Duration.ofSeconds(10))
                    .ask(party -> party.status(StatusRequest.getDefaultInstance()));
        } catch (MorphogenException _) {
            return PartyStatus.getDefaultInstance();
        }
    }

    Launched admin(String... arguments) {
        return Launched.inJvm(Stream.concat(Stream.of("admin", "--config=" + file("admin.yaml")), Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** Waits for a block, and returns the digest of all rows there. */
    String digestAt(long block) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> process.orElseThrow().requireAlive())
                .until(() -> admin("digests", "--block=" + block), digests -> digests.code() == 0)
                .out()
                .lines()
                .filter(line -> line.startsWith("all chunks"))
                .findFirst()
                .orElseThrow();
    }

    /** Stops the party as a service manager does, and checks that no server outlives it. */
    void stop() {
        ProcessHandle party = handle();
        List<ProcessHandle> children = party.children().toList();
        party.destroy();
        awaitExit();
        assertThat(children).noneMatch(ProcessHandle::isAlive);
    }

    @Override
    public void close() {
        if (process.filter(ChildProcess::isAlive).isPresent()) {
            stop();
        }
    }
}
