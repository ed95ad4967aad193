package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.cluster.otherparty.OtherPartySettings;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyWatch;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TrustSettings;
import org.slf4j.LoggerFactory;

/** Coordinators of the other party fall silent, one after the other. */
class SilentOtherPartyTest {
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @Test
    void aPartyIsReportedAsSilentOnceWhenAllItsCoordinatorsAre() {
        log.list = Collections.synchronizedList(log.list);
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(OtherPartyWatch.class);
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        FakeOtherParty silent = new FakeOtherParty();
        FakeOtherParty running = new FakeOtherParty();
        OtherPartySettings both = new OtherPartySettings(
                List.of(silent.endpoint(), running.endpoint()), List.of(), TrustSettings.NONE, Optional.empty());
        String answering = "Party 1 answers at " + running.endpoint();
        silent.close();
        OtherPartyWatch watch = new OtherPartyWatch(0, Optional.of(both), Duration.ofSeconds(1), () -> 0);
        try {
            IntStream.range(0, 6).forEach(_ -> watch.poll());
            running.close();
            IntStream.range(0, 6).forEach(_ -> watch.poll());
            assertThat(messages())
                    .hasSize(2)
                    .satisfiesExactly(
                            first -> assertThat(first).isEqualTo(answering),
                            second -> assertThat(second).startsWith("Party 1 does not answer. "));
        } finally {
            running.close();
        }
    }

    @Test
    void aPartyThatHasGrownOutlastsItsNamedCoordinators() {
        FakeOtherParty named = new FakeOtherParty();
        FakeOtherParty added = new FakeOtherParty();
        FakeOtherParty gone = new FakeOtherParty();
        List<Endpoint> hosts = List.of(named.endpoint(), gone.endpoint());
        gone.close();
        try {
            named.listCoordinators(
                    named.endpoint().toString(),
                    "no\naddress:1",
                    added.endpoint().toString());
            added.listCoordinators(added.endpoint().toString());
            OtherPartySettings old = new OtherPartySettings(hosts, List.of(), TrustSettings.NONE, Optional.empty());
            OtherPartyWatch watch = new OtherPartyWatch(0, Optional.of(old), Duration.ofSeconds(1), () -> 0);
            IntStream.range(0, 4).forEach(_ -> watch.poll());
            assertThat(added.asked()).isZero();

            named.close();
            for (int i = 0; i < 6; i++) {
                watch.poll();
                assertThat(watch.reach().silence()).isEmpty();
            }
            assertThat(watch.reach().views()).hasSize(1);

            added.close();
            IntStream.range(0, 3).forEach(_ -> watch.poll());
            assertThat(watch.reach().silence()).isNotEmpty().doesNotContain("\n");
        } finally {
            named.close();
            added.close();
        }
    }

    private List<String> messages() {
        return List.copyOf(log.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }
}
