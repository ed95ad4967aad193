package org.morphogen.client.internal.round;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.morphogen.client.internal.connection.BusyRetries;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.client.internal.query.BatchSizes;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfKeyPair;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundHome;
import org.morphogen.protocol.v1.RoundTableInfo;
import org.morphogen.protocol.v1.RoundTableRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.round.Band;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundShape;
import org.morphogen.round.RoundTable;
import org.morphogen.transport.Endpoint;

/**
 * Reads the rows of one round. What the parties see depends on the number of keys alone. Thread-safe.
 */
final class RoundLookups {
    private static final int MAX_KEYS = 256;
    private static final int MAX_ANSWER_BYTES = 3 << 20;
    private static final Duration DOWNLOAD = Duration.ofMinutes(5);

    private final BothParties.ReadyRound round;
    private final int rowBytes;
    private final Band.Finder finder;
    private final Connections connections;
    private final SecureRandom random = new SecureRandom();
    private final DpfKeyGenerator generator = new DpfKeyGenerator(random);

    /** How a client reaches nodes of both parties. */
    record Connections(List<NodeStreams> streams, ExecutorService executor, Duration deadline) {}

    RoundLookups(BothParties.ReadyRound round, int rowBytes, Connections connections) {
        this.round = round;
        this.rowBytes = rowBytes;
        this.connections = connections;
        RoundTableInfo table = round.at0().getTable();
        this.finder = Band.Finder.of(
                new RoundShape(table.getLeavesPerWay()),
                Bytes32.of(table.getMaster().toByteArray()),
                table.getAttempt());
    }

    /** Returns whether asking for {@code rows} rows, plus padding, takes more bytes than the whole table. */
    boolean isTableShorterThan(int rows) {
        long keyBytes = DpfKeyCodec.encodedBytes(finder.shape().domain().depth());
        long asking = 2L * rows * (RoundShape.WAYS * keyBytes + rowBytes);
        return (long) finder.shape().rows() * rowBytes <= asking;
    }

    /** Returns the row of each handle; rows of keys that are not there look random. */
    List<byte[]> rows(List<byte[]> handles) {
        int together = Math.min(MAX_KEYS, MAX_ANSWER_BYTES / rowBytes);
        List<byte[]> rows = new ArrayList<>();
        for (int from = 0; from < handles.size(); from += together) {
            rows.addAll(ask(handles.subList(from, Math.min(handles.size(), from + together))));
        }
        return rows;
    }

    private List<byte[]> ask(List<byte[]> handles) {
        List<byte[]> asked = BatchSizes.filledUp(handles, this::randomHandle);
        List<WayKeys.Builder> keys = new ArrayList<>();
        for (int i = 0; i < 2 * RoundShape.WAYS; i++) {
            keys.add(WayKeys.newBuilder().setWay(i % RoundShape.WAYS));
        }
        for (byte[] handle : asked) {
            DpfKeyPair[] pairs = LeafPatterns.keys(generator, finder.shape(), finder.find(handle));
            for (int way = 0; way < RoundShape.WAYS; way++) {
                keys.get(way).addKeys(ByteString.copyFrom(DpfKeyCodec.encode(pairs[way].party0())));
                keys.get(RoundShape.WAYS + way).addKeys(ByteString.copyFrom(DpfKeyCodec.encode(pairs[way].party1())));
            }
        }
        List<CompletableFuture<byte[]>> answers = new ArrayList<>();
        for (int party = 0; party < 2; party++) {
            QueryRequest request = QueryRequest.newBuilder()
                    .setRound(round.at0().getId())
                    .addWays(keys.get(party * RoundShape.WAYS))
                    .addWays(keys.get(party * RoundShape.WAYS + 1))
                    .setDeadlineMillis((int) connections.deadline().toMillis())
                    .build();
            answers.add(ask(party, request, asked.size() * rowBytes));
        }
        byte[] sum = await(answers.get(0));
        byte[] other = await(answers.get(1));
        for (int i = 0; i < sum.length; i++) {
            sum[i] ^= other[i];
        }
        List<byte[]> rows = new ArrayList<>();
        for (int i = 0; i < handles.size(); i++) {
            rows.add(Arrays.copyOfRange(sum, i * rowBytes, (i + 1) * rowBytes));
        }
        return rows;
    }

    private byte[] randomHandle() {
        byte[] handle = new byte[RoundId.BYTES];
        random.nextBytes(handle);
        return handle;
    }

    /** Asks one home of a party, and, if it fails, the next with the same bytes. If the last is busy, begins again. */
    private CompletableFuture<byte[]> ask(int party, QueryRequest request, int answerBytes) {
        List<Endpoint> homes = homes(party);
        // A silent node leaves time for the others.
        long shareMillis = connections.deadline().toMillis() / homes.size();
        Deadline deadline = Deadline.after(connections.deadline().toMillis(), TimeUnit.MILLISECONDS);
        return BusyRetries.whileBusy(() -> askNext(party, homes.iterator(), request, shareMillis), deadline)
                .thenApply(answer -> rows(party, answer, answerBytes));
    }

    private CompletableFuture<AnswerRows> askNext(
            int party, Iterator<Endpoint> homes, QueryRequest request, long shareMillis) {
        NodeStreams streams = connections.streams().get(party);
        Endpoint home = homes.next();
        return streams.ask(home, request)
                .orTimeout(shareMillis, TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failed -> {
                    streams.avoided().failed(home);
                    return homes.hasNext()
                            ? askNext(party, homes, request, shareMillis)
                            : CompletableFuture.failedFuture(failed);
                });
    }

    private static byte[] rows(int party, AnswerRows answer, int bytes) {
        if (answer.getWaysCount() != 1 || answer.getWays(0).getRows().size() != bytes) {
            throw FailureReason.PARTY_MISBEHAVES.because(
                    "Party " + party + " answered for a round with a different number of rows.");
        }
        return answer.getWays(0).getRows().toByteArray();
    }

    /** Returns the nodes of a party in random order, but those last that do not answer. */
    private List<Endpoint> homes(int party) {
        List<Endpoint> homes = new ArrayList<>();
        Round at = round.of(party);
        for (boolean ready : new boolean[] {true, false}) {
            List<Endpoint> some = new ArrayList<>(at.getHomesList().stream()
                    .filter(home -> home.getReady() == ready)
                    .map(RoundHome::getEndpoint)
                    .filter(endpoint -> !endpoint.isEmpty())
                    .map(Endpoint::parse)
                    .toList());
            Collections.shuffle(some, random);
            homes.addAll(some);
        }
        homes.sort(Comparator.comparing(connections.streams().get(party).avoided()::contains));
        if (homes.isEmpty()) {
            throw FailureReason.UNAVAILABLE.because("No node of party " + party + " answers for the round.");
        }
        return homes;
    }

    private byte[] await(CompletableFuture<byte[]> answer) {
        try {
            return answer.get(connections.deadline().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            answer.cancel(false);
            throw FailureReason.DEADLINE_PASSED.because("A party did not answer for the round in time.");
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof MorphogenException known) {
                throw known;
            }
            if (cause instanceof TimeoutException) {
                throw FailureReason.DEADLINE_PASSED.because("No node of a party answered for the round in time.");
            }
            throw FailureReason.INTERNAL
                    .because("A lookup in a round failed unexpectedly.")
                    .causedBy(cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The lookup was interrupted.");
        }
    }

    /** Fetches the whole table from a party, and returns the row of each handle from then on without asking anybody. */
    WholeTable wholeTable() {
        MorphogenException last = FailureReason.UNAVAILABLE.because("No node answers for the round.");
        for (int party = 0; party < 2; party++) {
            for (Endpoint home : homes(party)) {
                try {
                    return new WholeTable(finder, rowBytes, fetch(party, home));
                } catch (MorphogenException e) {
                    last = e;
                }
            }
        }
        throw last;
    }

    private byte[] fetch(int party, Endpoint home) {
        ManagedChannel channel = connections.streams().get(party).dialer().channel(home, connections.executor());
        try {
            byte[] table = new byte[finder.shape().rows() * rowBytes];
            int read = 0;
            var parts = QueryServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DOWNLOAD.toMillis(), TimeUnit.MILLISECONDS)
                    .roundTable(RoundTableRequest.newBuilder()
                            .setId(round.at0().getId())
                            .build());
            while (parts.hasNext()) {
                ByteString rows = parts.next().getRows();
                if (rows.size() > table.length - read) {
                    throw wrong(party);
                }
                rows.copyTo(table, read);
                read += rows.size();
            }
            if (!Sha256.of(table)
                    .equals(Bytes32.of(round.at0().getTable().getSha256().toByteArray()))) {
                throw wrong(party);
            }
            return table;
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus("Party " + party + ", node " + home, e);
        } finally {
            channel.shutdownNow();
        }
    }

    private static MorphogenException wrong(int party) {
        return FailureReason.PARTY_MISBEHAVES.because(
                "Party " + party + " sent a table that differs from the" + " one it announced.");
    }

    /** All rows of a round. */
    static final class WholeTable {
        private final Band.Finder finder;
        private final int rowBytes;
        private final byte[] rows;

        private WholeTable(Band.Finder finder, int rowBytes, byte[] rows) {
            this.finder = finder;
            this.rowBytes = rowBytes;
            this.rows = rows;
        }

        byte[] row(byte[] handle) {
            Band band = finder.find(handle);
            byte[] sum = new byte[rowBytes];
            for (int bit = 0; bit < 2 * Long.SIZE; bit++) {
                long bits = bit < Long.SIZE ? band.low() : band.high();
                int mask = -(int) (bits >>> bit & 1);
                int from = RoundTable.place(finder.shape(), band.start() + bit) * rowBytes;
                for (int i = 0; i < rowBytes; i++) {
                    sum[i] ^= (byte) (rows[from + i] & mask);
                }
            }
            return sum;
        }
    }
}
