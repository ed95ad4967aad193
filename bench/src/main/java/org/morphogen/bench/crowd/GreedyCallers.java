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

/**
 * Addresses that keep a party as busy as they can. Half of them send queries with as many keys as a message may have. The others
 * repeat a wallet's queries, which are small enough to share every pass.
 */
final class GreedyCallers implements AutoCloseable {
    static final int ADDRESSES = 32;

    private static final int OPEN_QUERIES = 8;
    /** They want arithmetic. To send refused queries at once would measure a flood of bytes. */
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(2);

    private final List<ReplayingWallet> callers = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** @param firstNumber that of the first one's address */
    GreedyCallers(int firstNumber, Target target, Script script) {
        List<Sent<QueryRequest>> queries = script.queries();
        for (int i = 0; i < ADDRESSES; i++) {
            ReplayingWallet caller = new ReplayingWallet(firstNumber + i, target, new Tally());
            callers.add(caller);
            for (int open = 0; open < OPEN_QUERIES; open++) {
                Sent<QueryRequest> query = queries.get((i * OPEN_QUERIES + open) % queries.size());
                Sent<QueryRequest> sent = i % 2 == 0 ? withMaxKeys(query) : query;
                threads.execute(() -> repeat(caller, sent));
            }
        }
    }

    private static Sent<QueryRequest> withMaxKeys(Sent<QueryRequest> query) {
        QueryRequest.Builder request = query.request().toBuilder();
        request.getWaysBuilderList().forEach(way -> {
            ByteString key = way.getKeys(0);
            way.setLanes(0).clearKeys().addAllKeys(Collections.nCopies(Limits.MAX_KEYS_PER_WAY, key));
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
            throw new IllegalStateException("a failure is an answer too", e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        callers.forEach(ReplayingWallet::close);
    }
}
