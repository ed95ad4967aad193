package org.morphogen.node.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.snapshot.TableManifest;

/** A client's streams to both parties. */
final class ClientSession implements AutoCloseable {
    private static final int MAX_WAIT_MILLIS = 50;

    private final TwoNodes nodes;
    private final SplittableRandom random;
    private final Outcomes outcomes;
    private final List<QueryClient> streams = new ArrayList<>();
    private long nextId;

    private ClientSession(
            TwoNodes nodes, SplittableRandom random, Outcomes outcomes, Function<QueryNode, QueryClient> stream) {
        this.nodes = nodes;
        this.random = random;
        this.outcomes = outcomes;
        nodes.nodes().forEach(node -> streams.add(stream.apply(node)));
    }

    /** Opens streams that receive answers as they come. */
    static ClientSession reading(TwoNodes nodes, SplittableRandom random, Outcomes outcomes) {
        return new ClientSession(nodes, random, outcomes, node -> new QueryClient(node.endpoint()));
    }

    /** Opens streams that receive no answer before {@link #read} is called. */
    static ClientSession notReading(TwoNodes nodes, SplittableRandom random, Outcomes outcomes) {
        return new ClientSession(nodes, random, outcomes, node -> QueryClient.notReading(node.endpoint()));
    }

    SplittableRandom random() {
        return random;
    }

    /** Queries random rows of a random table, up to {@code maxKeys} of each way. */
    SentQuery ask(int maxKeys) {
        return ask(maxKeys, 0);
    }

    /** Does the same as {@link #ask(int)}, with a deadline; 0 means none. */
    SentQuery ask(int maxKeys, int deadlineMillis) {
        List<TableManifest> tables = nodes.tables();
        TableManifest table = tables.get(random.nextInt(tables.size()));
        int keys = 1 + random.nextInt(maxKeys);
        List<List<Long>> wanted = new ArrayList<>();
        ByteString rows = ByteString.EMPTY;
        for (int way = 0; way < table.ways(); way++) {
            List<Long> inWay = new ArrayList<>();
            for (int i = 0; i < keys; i++) {
                long row = random.nextLong(table.rowsPerWay());
                inWay.add(row);
                rows = rows.concat(ByteString.copyFrom(nodes.row(table.name(), way, row)));
            }
            wanted.add(inWay);
        }
        SentQuery asked = new SentQuery(nextId++, new TestQuery(nodes.snapshot(), table, wanted), rows);
        for (int party = 0; party < streams.size(); party++) {
            streams.get(party)
                    .send(asked.question()
                            .to(party, asked.id())
                            .setDeadlineMillis(deadlineMillis)
                            .build());
        }
        return asked;
    }

    /** Sends a request with an invalid key, and checks that it is refused. */
    void sendInvalid() {
        SentQuery sound = new SentQuery(
                nextId++, TestQuery.oneRow(nodes.snapshot(), nodes.tables().getFirst(), 1), ByteString.EMPTY);
        for (int party = 0; party < streams.size(); party++) {
            QueryRequest.Builder request = sound.question().to(party, sound.id());
            byte[] key = new byte[1 + random.nextInt(600)];
            random.nextBytes(key);
            request.getWaysBuilder(0).setKeys(0, ByteString.copyFrom(key));
            QueryAnswer answer = streams.get(party).ask(request.build());
            assertThat(answer.hasFailure()).as("a random key is refused").isTrue();
        }
        outcomes.count("refused babble");
    }

    /** Cancels a query. */
    void cancel(SentQuery asked) {
        QueryRequest cancel =
                QueryRequest.newBuilder().setQueryId(asked.id()).setCancel(true).build();
        streams.forEach(stream -> stream.send(cancel));
    }

    /** Waits for both answers. Each must be the queried rows, BUSY, or a failure with one of these reasons. */
    void awaitAnswers(SentQuery asked, FailureReason... alsoAllowed) {
        Set<String> allowed = allowed(alsoAllowed);
        List<QueryAnswer> answers = streams.stream()
                .map(stream -> stream.answerOrEnd(asked.id())
                        .orElseThrow(() -> new AssertionError("the stream ended: " + stream.end())))
                .toList();
        awaitAnswers(asked, answers, allowed);
    }

    /**
     * Does the same as {@link #awaitAnswers}, but permits that a stream was ended because its answers were not
     * received.
     */
    void awaitAnswersOrEnd(SentQuery asked) {
        List<QueryAnswer> answers = new ArrayList<>();
        for (QueryClient stream : streams) {
            Optional<QueryAnswer> answer = stream.answerOrEnd(asked.id());
            if (answer.isEmpty()) {
                assertThat(stream.end().getCode())
                        .as("a stream is ended for not being read alone")
                        .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            }
            answer.ifPresent(answers::add);
        }
        if (answers.size() < streams.size()) {
            outcomes.count("broken off");
        } else {
            awaitAnswers(asked, answers, allowed());
        }
    }

    private void awaitAnswers(SentQuery asked, List<QueryAnswer> answers, Set<String> allowed) {
        String refusal = "";
        for (QueryAnswer answer : answers) {
            if (answer.hasFailure()) {
                refusal = answer.getFailure().getReason();
                assertThat(refusal).isIn(allowed);
                pauseIfBusy(answer);
            }
        }
        if (!refusal.isEmpty()) {
            outcomes.count(refusal);
            return;
        }
        byte[] sum = new byte[asked.rows().size()];
        answers.forEach(answer -> xorInto(sum, answer));
        assertThat(sum)
                .as("rows of both parties together")
                .isEqualTo(asked.rows().toByteArray());
        outcomes.count("right");
    }

    private void pauseIfBusy(QueryAnswer answer) {
        if (answer.getFailure().getReason().equals(FailureReason.BUSY.name())) {
            long millis = Long.parseLong(answer.getFailure().getFactsMap().get("retryAfterMillis"));
            pause((int) Math.min(millis, MAX_WAIT_MILLIS));
        }
    }

    private static Set<String> allowed(FailureReason... reasons) {
        Set<String> names = new HashSet<>(Set.of(FailureReason.BUSY.name()));
        for (FailureReason reason : reasons) {
            names.add(reason.name());
        }
        return names;
    }

    private static void xorInto(byte[] sum, QueryAnswer answer) {
        int at = 0;
        for (WayRows way : answer.getRows().getWaysList()) {
            for (byte part : way.getRows().toByteArray()) {
                sum[at++] ^= part;
            }
        }
        assertThat(at).as("bytes of an answer").isEqualTo(sum.length);
    }

    /** Receives all answers from now on. */
    void read() {
        streams.forEach(QueryClient::read);
    }

    /** Ends the sending side of both streams. Both must end without an error once all queries are answered. */
    void finish() {
        streams.forEach(QueryClient::halfClose);
        streams.forEach(stream -> assertThat(stream.end().getCode()).isEqualTo(Status.Code.OK));
    }

    /** Cancels both streams. */
    void cancelStreams() {
        streams.forEach(QueryClient::cancel);
        streams.forEach(QueryClient::end);
        outcomes.count("streams left");
    }

    /** Waits for a random time, at most {@code maxMillis}. */
    void waitUpTo(int maxMillis) {
        pause(random.nextInt(maxMillis + 1));
    }

    private static void pause(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        streams.forEach(QueryClient::close);
    }
}
