package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.server.fairness.Peer;

/** Greedy callers keep a node's queue full, at its default limits. */
final class QueryAdmissionTest {
    /** The keys of the queries in each of a wave's round trips. */
    private static final List<List<Integer>> WAVE = List.of(List.of(96, 768, 768, 768), List.of(48, 792));

    private long nanos;
    private final QueryAdmission admission =
            new QueryAdmission(new QueryLimits(1024, 16_384, 64), () -> nanos, () -> 1);
    private final Deque<QueryAdmission.Place> greedy = new ArrayDeque<>();
    private final Peer wallet = Peer.of(InetAddress.ofLiteral("192.0.2.1"));

    /** With 24 keys a query the keys run out, and with 3 the places. */
    @ParameterizedTest
    @CsvSource({"21, 24", "700, 24", "1500, 24", "21, 3", "1500, 3"})
    @Tag("slow")
    void aNewcomersPortfolioIsAdmittedWholeAndStays(int callers, int keys) {
        sendPortfolio(() -> refill(callers, keys));
    }

    @Test
    void soIsThatOfAWalletThatHasReadALittleBeforeTheOthersCame() {
        admission.enter(wallet, query(48)).close();
        for (int turn = 0; turn < 6; turn++) {
            refill(700, 24);
            nanos += Duration.ofSeconds(30).toNanos();
        }
        sendPortfolio(() -> refill(700, 24));
    }

    private void sendPortfolio(Runnable refill) {
        for (int wave = 0; wave < 2; wave++) {
            for (List<Integer> roundTrip : WAVE) {
                refill.run();
                List<QueryAdmission.Place> places = roundTrip.stream()
                        .map(keys -> admission.enter(wallet, query(keys)))
                        .toList();
                nanos += Duration.ofSeconds(10).toNanos();
                refill.run();
                assertThat(places).noneMatch(QueryAdmission.Place::isEvicted);
                places.forEach(QueryAdmission.Place::close);
            }
        }
    }

    /** Answers the oldest of the greedy queries, and has their callers ask for more than there is. */
    private void refill(int callers, int keys) {
        for (int i = 0; i < 100 && !greedy.isEmpty(); i++) {
            greedy.remove().close();
        }
        QueryRequest query = query(keys);
        int refused = 0;
        for (int i = 0; i < 1500; i++) {
            try {
                greedy.add(admission.enter(Peer.of(InetAddresses.fromInteger(i % callers)), query));
            } catch (MorphogenException e) {
                assertThat(e.reason()).isEqualTo(FailureReason.BUSY);
                refused++;
            }
        }
        greedy.stream().filter(QueryAdmission.Place::isEvicted).forEach(QueryAdmission.Place::close);
        boolean anyEvicted = greedy.removeIf(QueryAdmission.Place::isEvicted);
        assertThat(anyEvicted || refused > 0).as("the queue is full").isTrue();
    }

    private static QueryRequest query(int keys) {
        return QueryRequest.newBuilder()
                .addWays(WayKeys.newBuilder().addAllKeys(Collections.nCopies(keys, ByteString.EMPTY)))
                .build();
    }
}
