package org.morphogen.party.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.Problem;

class NotifierTest {
    private static final PartyHealth WELL = PartyHealth.of(
            PartyCondition.newBuilder().setState(PartyCondition.State.SERVING).build());
    private static final PartyHealth DOWN = PartyHealth.of(PartyCondition.newBuilder()
            .setState(PartyCondition.State.DOWN)
            .addProblems(Problem.newBuilder()
                    .setKind(Problem.Kind.OTHER_PARTY_AWAY)
                    .setSubject("secret")
                    .setDescription("secret")
                    .setAdvice("secret"))
            .build());

    @TempDir
    private Path folder;

    private final List<String> posted = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Optional<String> refusal = Optional.empty();
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private Notifier notifier;

    @BeforeEach
    void start() {
        notifier = new Notifier(
                json -> {
                    posted.add(json);
                    return refusal;
                },
                folder.resolve("notified.json"),
                warnings::add,
                () -> now);
    }

    @Test
    void anOutageAndItsEndAreOneMessageEachAlsoAcrossARestart() throws InterruptedException {
        pass(DOWN, 20);
        pass(WELL, 600);
        assertThat(posted).isEmpty();
        pass(DOWN, 3600);
        start();
        pass(DOWN, 3600);
        pass(WELL, 3600);
        assertThat(posted)
                .map(json -> json.replace('"', '\''))
                .containsExactly(
                        "{'event':'down','party':1,'reasons':['OTHER_PARTY_AWAY'],"
                                + "'text':'Morphogen party 1 is down: OTHER_PARTY_AWAY. See its output for"
                                + " what to do.'}",
                        "{'event':'recovered','party':1,'reasons':[],'text':'Morphogen party 1 is serving again.'}");
    }

    @Test
    void aMachineThatTakesOverRepeatsNothing() throws InterruptedException, IOException {
        pass(DOWN, 60);
        String sent = notifier.sent();
        Files.delete(folder.resolve("notified.json"));
        start();

        notifier.learn("");
        notifier.learn(sent);
        pass(DOWN, 3600);
        pass(WELL, 60);

        assertThat(posted).hasSize(2).last().asString().contains("recovered");
    }

    @Test
    void aNoticeIsSentAtOnceAndNeverAgain() throws InterruptedException {
        for (int day = 0; day < 3; day++) {
            notifier.announce("MACHINE_ENROLLED:node-b", "The machine b.example has enrolled.");
            notifier.observe(1, WELL);
            assertThat(posted)
                    .map(json -> json.replace('"', '\''))
                    .containsExactly("{'event':'notice','party':1,'reasons':['MACHINE_ENROLLED:node-b'],"
                            + "'text':'Morphogen party 1: The machine b.example has enrolled.'}");
            pass(WELL, 86_400);
            start();
        }
        assertThat(notifier.sent()).as("release 0.8.0 refuses other fields").doesNotContain("notices");
    }

    @Test
    void aNoticeOutlastsARefusalAndARestartAndReachesTheMachineThatNotifies() throws InterruptedException {
        Notifier other = new Notifier(_ -> Optional.of("unused"), folder.resolve("other"), warnings::add, () -> now);
        other.announce("MACHINE_ENROLLED:node-b", "It has enrolled.");
        pass(DOWN, 60);
        notifier.learn(other.sent());
        refusal = Optional.of("it cannot be reached");
        pass(DOWN, 10);
        start();
        refusal = Optional.empty();
        pass(DOWN, 60);
        notifier.learn(other.sent());
        other.learn(notifier.sent());
        pass(WELL, 60);

        assertThat(posted)
                .map(json -> json.split("\"", -1)[3])
                .containsExactly("down", "notice", "notice", "recovered");
        assertThat(other.sent()).doesNotContain("It has enrolled");
    }

    @Test
    void aWrongNodeIsOneMessageThatNamesItsMachine() throws InterruptedException {
        PartyCondition.Builder condition = PartyCondition.newBuilder().setState(PartyCondition.State.DEGRADED);
        condition
                .addProblemsBuilder()
                .setKind(Problem.Kind.NODE_SHUT_OUT)
                .setSubject("node-b")
                .setMachine("b.example");
        pass(PartyHealth.of(condition.build()), 60);
        condition.addProblemsBuilder().setKind(Problem.Kind.REPLICAS_MISSING).setCausedBy(Problem.Kind.NODE_SHUT_OUT);
        pass(PartyHealth.of(condition.build()), 3600);

        assertThat(posted)
                .singleElement()
                .asString()
                .contains("[\"NODE_SHUT_OUT:node-b\"]", "needs attention: NODE_SHUT_OUT:node-b (b.example).");
    }

    @Test
    void aWarningIsRepeatedDaily() throws InterruptedException {
        pass(WELL.with(PartyHealth.Code.DISK_FULL, true), 3 * 86_400);
        assertThat(posted).hasSize(3).allMatch(json -> json.contains("warning") && json.contains("DISK_FULL"));
    }

    @Test
    void aPartyThatFlapsSendsEightMessagesAnHour() throws InterruptedException {
        for (int i = 0; i < 30; i++) {
            pass(DOWN, 60);
            pass(WELL, 60);
        }
        assertThat(posted).hasSize(8);
    }

    @Test
    void anOutageThatNeedsTheOperatorIsToldOnceMore() throws InterruptedException {
        pass(DOWN, 60);
        pass(DOWN.with(PartyHealth.Code.CANNOT_HEAL, true), 3600);
        for (int i = 0; i < 5; i++) {
            start();
            notifier.startFailed(1);
        }
        assertThat(posted).hasSize(3).last().asString().contains("START_FAILED");
    }

    @Test
    void aRefusedMessageIsTriedAgainEverMoreSlowly() throws InterruptedException {
        refusal = Optional.of("it cannot be reached");
        pass(DOWN, 3600);
        assertThat(posted).hasSize(7).hasSameSizeAs(warnings);
        refusal = Optional.empty();
        pass(DOWN, 7200);
        assertThat(posted).hasSize(8);
    }

    @Test
    void aWebhookTakesItsUrlFromAFileAsWindowsSavesItAndNeverQuotesIt() throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", call -> {
            String body = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            received.add(call.getRequestURI() + " " + call.getRequestHeaders().getFirst("Authorization") + " " + body);
            call.getResponseHeaders().add("Location", "/elsewhere");
            call.sendResponseHeaders(body.equals("{}") ? 200 : 307, -1);
            call.close();
        });
        server.start();
        String url = "http://a:b@127.0.0.1:" + server.getAddress().getPort() + "/secret";
        try {
            Webhook hook = Webhook.in(
                    Files.writeString(folder.resolve("url"), '"' + url + "\" \r\n", StandardCharsets.UTF_16));
            assertThat(hook.post("{}")).isEmpty();
            assertThat(hook.post("[]")).contains("it returned HTTP status 307");
            assertThat(received).containsExactly("/secret Basic YTpi {}", "/secret Basic YTpi []");
        } finally {
            server.stop(0);
        }
        assertThatThrownBy(() -> new Webhook("--notify", url + " x"))
                .hasMessageNotContaining("secret")
                .hasNoCause();
        assertThatThrownBy(() -> Webhook.in(Path.of(url)))
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    private void pass(PartyHealth health, int seconds) throws InterruptedException {
        for (int time = 0; time < seconds; time += 10) {
            notifier.observe(1, health);
            now = now.plusSeconds(10);
        }
    }
}
