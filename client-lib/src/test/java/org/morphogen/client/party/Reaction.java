package org.morphogen.client.party;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.IntFunction;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.Failure;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.protocol.v1.WayRows;

/** How a fake node reacts to a query. */
@FunctionalInterface
public interface Reaction {
    /** Sends the right answer. */
    Reaction ANSWER = (query, matrix, answers) -> answers.onNext(rows(query, matrix.answer(query)));

    /** Sends nothing. */
    Reaction HANG = (query, matrix, answers) -> {};

    /** Breaks the stream. */
    Reaction DIE = (query, matrix, answers) -> answers.onError(Status.UNAVAILABLE.asRuntimeException());

    /** Ends the stream without an answer. */
    Reaction END = (query, matrix, answers) -> answers.onCompleted();

    /** Sends an answer that lacks one byte of rows. */
    Reaction SHORT_ROWS = (query, matrix, answers) -> {
        AnswerRows right = matrix.answer(query);
        WayRows first = right.getWays(0);
        ByteString cut = first.getRows().substring(1);
        answers.onNext(rows(
                query,
                right.toBuilder().setWays(0, first.toBuilder().setRows(cut)).build()));
    };

    /** Sends more rows than requested. */
    Reaction EXTRA_ROW = (query, matrix, answers) -> {
        AnswerRows right = matrix.answer(query);
        WayRows first = right.getWays(0);
        ByteString longer = first.getRows().concat(first.getRows());
        answers.onNext(rows(
                query,
                right.toBuilder().setWays(0, first.toBuilder().setRows(longer)).build()));
    };

    /** Sends rows of a way that was not requested. */
    Reaction EXTRA_WAY = (query, matrix, answers) -> {
        AnswerRows right = matrix.answer(query);
        answers.onNext(rows(
                query,
                right.toBuilder()
                        .addWays(right.getWays(0).toBuilder().setWay(7))
                        .build()));
    };

    /** Sends an answer without any way. */
    Reaction NO_WAYS = (query, matrix, answers) -> answers.onNext(rows(query, AnswerRows.getDefaultInstance()));

    /** Answers a query that was never sent. */
    Reaction UNKNOWN_ID = (query, matrix, answers) -> answers.onNext(
            rows(query, matrix.answer(query)).toBuilder().setQueryId(999_999).build());

    /** Sends the right answer three times. */
    Reaction REPEAT = (query, matrix, answers) -> {
        QueryAnswer right = rows(query, matrix.answer(query));
        answers.onNext(right);
        answers.onNext(right);
        answers.onNext(right);
    };

    /** Sends an answer with neither rows nor a failure. */
    Reaction NOTHING_IN_IT = (query, matrix, answers) -> answers.onNext(
            QueryAnswer.newBuilder().setQueryId(query.getQueryId()).build());

    /** Sends a failure with an unknown reason and a text with terminal control characters. */
    Reaction GARBAGE_REASON = (query, matrix, answers) -> answers.onNext(QueryAnswer.newBuilder()
            .setQueryId(query.getQueryId())
            .setFailure(Failure.newBuilder().setReason("\u0000???").setMessage("\u001b[2J" + "x".repeat(100_000)))
            .build());

    /** Reacts to a query. {@code answers} may be called from any thread. */
    void to(QueryRequest query, Matrix matrix, StreamObserver<QueryAnswer> answers);

    /** Returns a reaction that is this one for queries of a table, and sends the right answer to all others. */
    default Reaction onlyIn(String table) {
        return (query, matrix, answers) -> (query.getTable().equals(table) ? this : ANSWER).to(query, matrix, answers);
    }

    /** Returns a reaction that sends a failure with this reason. */
    static Reaction failing(FailureReason reason) {
        return failing(reason.because("This node was told to fail."));
    }

    static Reaction failing(MorphogenException failure) {
        return (query, matrix, answers) -> answers.onNext(QueryAnswer.newBuilder()
                .setQueryId(query.getQueryId())
                .setFailure(FailureCodec.toMessage(failure))
                .build());
    }

    /**
     * Returns a reaction that XORs a difference into every row. For each way, only the shard with the first chunk
     * does this: two equal differences would cancel each other out.
     *
     * @param differences difference by way, as long as a row
     */
    static Reaction adding(IntFunction<byte[]> differences) {
        return (query, matrix, answers) -> {
            AnswerRows.Builder answer = matrix.answer(query).toBuilder();
            for (int i = 0; i < query.getWaysCount(); i++) {
                WayKeys asked = query.getWays(i);
                if (asked.getChunks(0).getFirst() == 0) {
                    answer.getWaysBuilder(i)
                            .setRows(xor(answer.getWays(i).getRows(), differences.apply(asked.getWay())));
                }
            }
            answers.onNext(rows(query, answer.build()));
        };
    }

    private static ByteString xor(ByteString rows, byte[] difference) {
        byte[] sum = rows.toByteArray();
        for (int i = 0; i < sum.length; i++) {
            sum[i] ^= difference[i % difference.length];
        }
        return ByteString.copyFrom(sum);
    }

    private static QueryAnswer rows(QueryRequest query, AnswerRows rows) {
        return QueryAnswer.newBuilder()
                .setQueryId(query.getQueryId())
                .setRows(rows)
                .build();
    }
}
