package org.morphogen.bench.crowd;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.morphogen.bench.crowd.Script.Sent;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.transport.Limits;

/** Addresses that keep a party as busy as they can. */
final class GreedyCallers implements AutoCloseable {
    static final int ADDRESSES = 32;

    private static final int OPEN_QUERIES = 8;
    /** Together more queries than a node has places by default. */
    private static final int OPEN_SMALL_QUERIES = 40;

    private static final int SMALL_KEYS_PER_WAY = 8;
    /** They want arithmetic. To send refused queries at once would measure a flood of bytes. */
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(2);

    private final List<ReplayingWallet> callers = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** What the addresses send. */
    enum Kind {
        /** Half of them send as many keys as a message may have. The others repeat a wallet's queries. */
        MIXED,
        /** All send queries of a few keys, so that none holds as much as a portfolio needs. */
        SMALL
    }

    /** @param firstNumber that of the first one's address */
    GreedyCallers(Kind kind, int firstNumber, Target target, Script script) {
        List<Sent<QueryRequest>> queries = script.queries();
        int each = kind == Kind.SMALL ? OPEN_SMALL_QUERIES : OPEN_QUERIES;
        for (int i = 0; i < ADDRESSES; i++) {
            ReplayingWallet caller = new ReplayingWallet(firstNumber + i, target, new Tally());
            callers.add(caller);
            for (int open = 0; open < each; open++) {
                Sent<QueryRequest> query = queries.get((i * each + open) % queries.size());
                Sent<QueryRequest> sent = switch (kind) {
                    case MIXED -> i % 2 == 0 ? withKeys(Limits.MAX_KEYS_PER_WAY, query) : query;
                    case SMALL -> withKeys(SMALL_KEYS_PER_WAY, query);
                };
                threads.execute(() -> repeat(caller, sent));
            }
        }
    }

    private static Sent<QueryRequest> withKeys(int keysPerWay, Sent<QueryRequest> query) {
        QueryRequest.Builder request = query.request().toBuilder();
        request.getWaysBuilderList().forEach(way -> {
            ByteString key = way.getKeys(0);
            way.clearLanes().clearFolds().clearKeys().addAllKeys(Collections.nCopies(keysPerWay, key));
        });
        return new Sent<>(query.node(), request.build());
    }

    private static void repeat(ReplayingWallet caller, Sent<QueryRequest> query) {
        try {
            while (true) {
                if (!caller.sendAtHead(query).get().hasRows()) {
                    Thread.sleep(AFTER_REFUSAL);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a failed query should have been returned as an answer", e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        callers.forEach(ReplayingWallet::close);
    }
}
