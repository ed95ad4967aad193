package org.morphogen.party.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.runtime.lifecycle.MonotonicClock;

@Tag("slow")
class SupervisorTest {
    private final List<String> lines = new ArrayList<>();

    private final MonotonicClock hurried = new MonotonicClock() {
        @Override
        public long nanos() {
            return 0;
        }

        @Override
        public void sleep(Duration time) throws InterruptedException {
            Thread.sleep(1);
        }
    };

    @TempDir
    private Path root;

    @Test
    void aCommandEndsWithItsSupervisor() throws Exception {
        try (Supervisor supervisor = supervisor("echo \"$@\"")) {
            assertThat(supervisor.run(List.of("snapshot", "build")).code()).isZero();
        }
        assertThat(lines)
                .containsExactly("  snapshot build --exit-with="
                        + ProcessHandle.current().pid());
    }

    /** A killed supervisor closes its child's input. No later one could find this child, which would build beside its own. */
    @Test
    void aCommandNeverRunsIfItsSupervisorDiesBeforeItHasNotedTheProcessId() throws Exception {
        try (Supervisor supervisor = supervisor("echo runs")) {
            Process held = supervisor.spawn(List.of("snapshot"));
            held.getOutputStream().close();
            assertThat(held.getInputStream()).isEmpty();
        }
    }

    @Test
    void theNextSupervisorEndsAnOrphanButNoProcessThatHasOnlyItsId() throws Exception {
        Path record = root.resolve("run/snapshot.pid");
        try (Supervisor first = supervisor("touch \"$0.runs\"; exec sleep 600");
                Supervisor next = new Supervisor(root.resolve("launcher"), new PartyFolder(root), lines::add)) {
            FutureTask<Supervisor.Exit> build = new FutureTask<>(() -> first.run(List.of("snapshot")));
            Thread.ofPlatform().start(build);
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(root.resolve("launcher.runs")));
            String identity = Files.readString(record);
            long pid = Long.parseLong(identity.split(" ", -1)[0]);

            Files.writeString(record, pid + " 1");
            next.endOrphans();
            assertThat(ProcessHandle.of(pid)).isPresent();

            Files.writeString(record, identity);
            next.endOrphans();
            assertThat(ProcessHandle.of(pid)).isEmpty();
            assertThat(build.get().code()).isEqualTo(143);
        }
    }

    @Test
    void aServerThatHangsIsKilledAndStartedAgain() throws Exception {

        Path first = root.resolve("launcher.first");
        List<Supervisor.Exit> exits = new CopyOnWriteArrayList<>();
        try (Supervisor supervisor =
                        supervisor("mkdir \"$0.first\" && kill -STOP $$; touch \"$0.second\"; exec sleep 600");
                SupervisedServer server = new SupervisedServer(
                        supervisor,
                        List.of("node"),
                        root.resolve("log"),
                        () -> Files.notExists(first) || !exits.isEmpty(),
                        exits::add,
                        hurried)) {
            server.start();
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(root.resolve("launcher.second")));
        }
        assertThat(exits).containsExactly(new Supervisor.Exit(137, "It hung, and was killed."));
    }

    @Test
    void aVerificationThatHangsIsKilled() throws Exception {
        try (Supervisor supervisor = supervisor("kill -STOP $$")) {
            assertThat(supervisor.runWatched(List.of("snapshot"), hurried))
                    .isEqualTo(new Supervisor.Exit(137, "It hung, and was killed."));
        }
    }

    @Test
    void aJvmThatRunsOutOfHeapReportsNoDamage() throws Exception {
        try (Supervisor supervisor = supervisor("echo \"$2\"; exit 3")) {
            assertThat(supervisor
                            .run(List.of("snapshot", "Terminating due to OutOfMemoryError"))
                            .reportsDamage())
                    .isFalse();
            assertThat(supervisor
                            .run(List.of("snapshot", "error: A row is wrong."))
                            .reportsDamage())
                    .isTrue();
        }
    }

    private Supervisor supervisor(String script) throws IOException {
        Path launcher = Files.writeString(root.resolve("launcher"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        Files.createDirectories(root.resolve("run"));
        return new Supervisor(launcher, new PartyFolder(root), lines::add);
    }
}
