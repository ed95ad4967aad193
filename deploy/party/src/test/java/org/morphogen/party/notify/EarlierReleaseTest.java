package org.morphogen.party.notify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.protocol.v1.PartyCondition;

/** A party knows what an earlier release has told its operator. */
class EarlierReleaseTest {
    private static final PartyHealth DOWN = PartyHealth.down(PartyHealth.Code.START_FAILED);
    private static final PartyHealth WELL = PartyHealth.of(
            PartyCondition.newBuilder().setState(PartyCondition.State.SERVING).build());

    private final List<String> posted = new ArrayList<>();
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = "0.8.0")
    void anOutageIsNotReportedAgainButItsEndIs(String release) throws IOException, InterruptedException {
        Files.copy(recordOf(release), file());
        now = now.plusSeconds(600);

        observe(DOWN);
        observe(WELL);

        assertThat(posted).singleElement().asString().contains("recovered");
    }

    /** Records this version's file. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws IOException, InterruptedException {
        observe(DOWN);
        assertThat(posted).hasSize(1);
        Files.write(recordOf(System.getProperty("record.release")), Files.readAllBytes(file()));
    }

    /** Runs a new notifier for ten minutes. */
    private void observe(PartyHealth health) throws InterruptedException {
        Notifier notifier = new Notifier(
                json -> {
                    posted.add(json);
                    return Optional.empty();
                },
                file(),
                posted::add,
                () -> now);
        for (int step = 0; step < 60; step++) {
            notifier.observe(0, health);
            now = now.plusSeconds(10);
        }
    }

    private Path file() {
        return new PartyFolder(folder).notified();
    }

    private static Path recordOf(String release) {
        return Path.of("../src/test/resources/releases", release + "-notified.json");
    }
}
