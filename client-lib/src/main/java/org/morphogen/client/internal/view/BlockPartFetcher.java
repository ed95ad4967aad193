package org.morphogen.client.internal.view;

import com.google.common.base.Throwables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.zip.GZIPInputStream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc.ClusterViewServiceBlockingStub;
import org.morphogen.protocol.v1.GetAccessListRequest;
import org.morphogen.protocol.v1.GetBlockRequest;
import org.morphogen.protocol.v1.GetChangeListRequest;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches headers, lists and blocks from either party, and takes only those with the right hash. Thread-safe. */
public final class BlockPartFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(BlockPartFetcher.class);
    private static final int MAX_AT_ONCE = 100;
    private static final Duration DEADLINE = Duration.ofSeconds(3);

    private static final Duration BLOCK_DEADLINE = Duration.ofSeconds(10);
    /** A block with much gas gets longer: enough for nothing but logs, at 0.5 MB/s. */
    private static final int GAS_PER_MILLI = 4000;

    private static final Duration MAX_BLOCK_DEADLINE = Duration.ofSeconds(60);
    /** A block with more gas can have megabytes, of which verifying it makes several copies. */
    private static final long LARGE_BLOCK_GAS = 32_000_000;

    private static final int MAX_BLOCK_BYTES = 64 << 20;
    /** For a block's header and withdrawals, which use no gas. */
    private static final int EMPTY_BLOCK_BYTES = 1 << 20;
    /** No byte of a transaction or a log costs less, refunds deducted. */
    private static final BigInteger MIN_GAS_PER_BYTE = BigInteger.valueOf(3);

    /** Twice what a block of 200 million gas can list. */
    private static final int MAX_LIST_BYTES = 32 << 20;

    private final List<Coordinators> parties;
    private final Semaphore largeBlocks = new Semaphore(2, true);
    /** Each party and each separate connection has its own, so that a party cannot link connections by delaying one. */
    private final Map<Coordinators, DownloadTurns> downloads = new ConcurrentHashMap<>();
    /** The source that was of use last, so that a silent one costs its deadline once. Each kind of connection has its own, so that a party cannot link them by steering both. */
    private final Map<Connection, Source> preferred = new ConcurrentHashMap<>();
    /** The same for blocks, which a party may lack although it has headers and lists. */
    private final Map<Connection, Source> preferredForBlocks = new ConcurrentHashMap<>();

    /** Which connection to a coordinator calls take. */
    public enum Connection {
        /** The lasting one. */
        SHARED,
        /** One of their own, which nothing ties to the client's other calls. */
        APART
    }

    private record Source(Coordinators party, Endpoint coordinator) {
        ClusterViewServiceBlockingStub stub(ManagedChannel channel, Duration deadline) {
            return ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(party.route().stretched(deadline));
        }
    }

    /** Creates a fetcher that asks the coordinators of these parties, first one that has answered. */
    public BlockPartFetcher(List<Coordinators> parties) {
        this.parties = List.copyOf(parties);
        Coordinators first = parties.get(ThreadLocalRandom.current().nextInt(parties.size()));
        for (Connection connection : Connection.values()) {
            preferred.put(connection, new Source(first, first.inTurn(0)));
        }
        preferredForBlocks.putAll(preferred);
    }

    /** An address from the view may be this client's alone, and so would tie a connection to it. */
    private List<Source> inTurn(Map<Connection, Source> first, Connection connection) {
        List<Source> sources = new ArrayList<>();
        for (Coordinators party : parties) {
            (connection == Connection.APART ? party.configured() : party.endpoints())
                    .forEach(one -> sources.add(new Source(party, one)));
        }
        Collections.rotate(sources, -Math.max(0, sources.indexOf(first.get(connection))));
        return sources;
    }

    /**
     * Returns the headers of these blocks, in their order, without those that no coordinator has.
     *
     * @throws MorphogenException PARTY_MISBEHAVES if a block's header has another number or state root
     */
    public List<BlockHeader> headers(List<BlockInfo> blocks) {
        Map<Bytes32, BlockHeader> found = new HashMap<>();
        for (List<BlockInfo> some : Lists.partition(blocks, MAX_AT_ONCE)) {
            fetch(new ArrayList<>(some), found);
        }
        List<BlockHeader> headers = new ArrayList<>();
        for (BlockInfo block : blocks) {
            BlockHeader header = found.get(block.hash());
            if (header == null) {
                continue;
            }
            if (!header.block().equals(block)) {
                throw FailureReason.PARTY_MISBEHAVES.because(
                        "Both parties report a different state root or number for block " + block.number()
                                + " than its header.");
            }
            headers.add(header);
        }
        return headers;
    }

    /**
     * Returns up to {@code count} headers before this one, newest first, as far as coordinators have them without a
     * gap. They may be for the search of an old transaction, so they come over connections of their own.
     */
    public List<BlockHeader> ancestors(BlockHeader child, int count) {
        List<BlockHeader> found = new ArrayList<>();
        BlockHeader oldest = child;
        long first = Math.max(0, child.block().number() - count);
        List<Source> sources = inTurn(preferred, Connection.APART);
        for (int failures = 0; failures < sources.size() && oldest.block().number() > first; ) {
            long end = oldest.block().number();
            List<Long> numbers = LongStream.range(Math.max(first, end - MAX_AT_ONCE), end)
                    .boxed()
                    .toList();
            Map<Bytes32, BlockHeader> sent = new HashMap<>();
            askForHeaders(sources.get(failures), Connection.APART, numbers)
                    .forEach(one -> sent.put(one.block().hash(), one));
            while (oldest.block().number() > first && sent.containsKey(oldest.parentHash())) {
                oldest = Objects.requireNonNull(sent.remove(oldest.parentHash()));
                found.add(oldest);
            }
            // A source that gives them one by one would otherwise be asked thousands of times.
            if (oldest.block().number() > numbers.getFirst()) {
                failures++;
            } else {
                preferred.put(Connection.APART, sources.get(failures));
            }
        }
        return found;
    }

    private void fetch(List<BlockInfo> lacking, Map<Bytes32, BlockHeader> found) {
        for (Source source : inTurn(preferred, Connection.SHARED)) {
            if (lacking.isEmpty()) {
                return;
            }
            List<Long> numbers = Lists.transform(lacking, BlockInfo::number);
            for (BlockHeader header : askForHeaders(source, Connection.SHARED, numbers)) {
                if (lacking.removeIf(block -> block.hash().equals(header.block().hash()))) {
                    found.put(header.block().hash(), header);
                    preferred.put(Connection.SHARED, source);
                }
            }
        }
    }

    /** Returns the RLP of a block's access list; empty if it has none, or no coordinator sends it. */
    public Optional<byte[]> accessList(BlockHeader header) {
        GetAccessListRequest request = GetAccessListRequest.newBuilder()
                .setBlockHash(ByteString.copyFrom(header.block().hash().bytes()))
                .build();
        return header.accessListHash()
                .flatMap(hash -> list(hash, stub -> stub.getAccessList(request).getGzip()));
    }

    /** Returns the RLP of a block's change list; empty if no coordinator sends one with this digest. */
    public Optional<byte[]> changeList(BlockInfo block, Bytes32 digest) {
        GetChangeListRequest request = GetChangeListRequest.newBuilder()
                .setBlockHash(ByteString.copyFrom(block.hash().bytes()))
                .build();
        return list(digest, stub -> joined(stub.getChangeList(request), MAX_LIST_BYTES));
    }

    private Optional<byte[]> list(Bytes32 digest, Function<ClusterViewServiceBlockingStub, ByteString> call) {
        for (Source source : inTurn(preferred, Connection.SHARED)) {
            Optional<byte[]> list = ask(
                            source, Connection.SHARED, channel -> call.apply(source.stub(channel, DEADLINE)))
                    .flatMap(gzip -> unpacked(gzip, MAX_LIST_BYTES));
            if (list.map(Keccak256::of).equals(Optional.of(digest))) {
                preferred.put(Connection.SHARED, source);
                return list;
            }
        }
        return Optional.empty();
    }

    /** Hands blocks with their receipts to a verifier, from one coordinator after another until it accepts them. */
    public void blocks(List<BlockHeader> headers, Connection connection, BiPredicate<BlockHeader, byte[]> accepts) {
        List<BlockHeader> lacking = new CopyOnWriteArrayList<>(headers);
        for (Source source : inTurn(preferredForBlocks, connection)) {
            if (lacking.isEmpty()) {
                return;
            }
            Queue<BlockHeader> unasked = new ConcurrentLinkedQueue<>(lacking);
            DownloadTurns turns = connection == Connection.SHARED
                    ? downloads.computeIfAbsent(source.party(), party -> new DownloadTurns())
                    : new DownloadTurns();
            ask(source, connection, channel -> {
                Predicate<BlockHeader> fetch = header -> turns.run(
                        header.block().number(),
                        () -> tryFetchBlock(source.stub(channel, deadlineOf(header)), header, accepts));
                Runnable worker = () -> {
                    for (BlockHeader header = unasked.poll(); header != null; header = unasked.poll()) {
                        if (fetch.test(header)) {
                            lacking.remove(header);
                        }
                    }
                };
                sideBySide(Math.min(DownloadTurns.AT_ONCE, lacking.size()), worker);
                return lacking;
            });
            if (lacking.isEmpty()) {
                preferredForBlocks.put(connection, source);
            }
        }
    }

    /** Runs copies of a task until all have ended, and then fails as the first of them has. */
    private static void sideBySide(int copies, Runnable task) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> one : threads.invokeAll(Collections.nCopies(copies, Executors.callable(task)))) {
                if (one.state() == Future.State.FAILED) {
                    Throwables.throwIfUnchecked(one.exceptionNow());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Fetching blocks was interrupted.");
        }
    }

    private static Duration deadlineOf(BlockHeader header) {
        long forGas = header.gasUsed().longValue() / GAS_PER_MILLI;
        return Duration.ofMillis(Math.clamp(forGas, BLOCK_DEADLINE.toMillis(), MAX_BLOCK_DEADLINE.toMillis()));
    }

    private boolean tryFetchBlock(
            ClusterViewServiceBlockingStub stub, BlockHeader header, BiPredicate<BlockHeader, byte[]> accepts) {
        GetBlockRequest request = GetBlockRequest.newBuilder()
                .setBlockNumber(header.block().number())
                .setBlockHash(ByteString.copyFrom(header.block().hash().bytes()))
                .build();
        int maxBytes = EMPTY_BLOCK_BYTES
                + header.gasUsed()
                        .divide(MIN_GAS_PER_BYTE)
                        .min(BigInteger.valueOf(MAX_BLOCK_BYTES))
                        .intValue();
        ByteString gzip = joined(stub.getBlock(request), maxBytes);
        int permits = header.gasUsed().longValue() > LARGE_BLOCK_GAS ? 1 : 0;
        largeBlocks.acquireUninterruptibly(permits);
        try {
            return unpacked(gzip, maxBytes)
                    .filter(rlp -> accepts.test(header, rlp))
                    .isPresent();
        } finally {
            largeBlocks.release(permits);
        }
    }

    private static ByteString joined(Iterator<BlockPart> parts, int maxBytes) {
        ByteString.Output all = ByteString.newOutput();
        while (parts.hasNext()) {
            byte[] part = parts.next().getData().toByteArray();
            if (part.length > maxBytes - all.size()) {
                throw FailureReason.PARTY_MISBEHAVES.because("A coordinator sent more than a block can have.");
            }
            all.write(part, 0, part.length);
        }
        return all.toByteString();
    }

    private static Optional<byte[]> unpacked(ByteString gzip, int maxBytes) {
        try (InputStream in = new GZIPInputStream(gzip.newInput())) {
            return Optional.of(in.readNBytes(maxBytes));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static List<BlockHeader> askForHeaders(Source source, Connection connection, List<Long> numbers) {
        GetHeadersRequest request =
                GetHeadersRequest.newBuilder().addAllBlockNumbers(numbers).build();
        return ask(
                        source,
                        connection,
                        channel -> source.stub(channel, DEADLINE)
                                .getHeaders(request)
                                .getHeadersList())
                .stream()
                .flatMap(List::stream)
                .flatMap(rlp -> BlockHeader.parse(rlp.toByteArray()).stream())
                .toList();
    }

    private static <T> Optional<T> ask(Source source, Connection connection, Function<ManagedChannel, T> calls) {
        if (source.party().isCutOff()) {
            // The watch finds out when the party is back.
            return Optional.empty();
        }
        try {
            return Optional.of(
                    switch (connection) {
                        case SHARED -> source.party().askShared(source.coordinator(), calls);
                        case APART -> source.party().ask(source.coordinator(), calls);
                    });
        } catch (MorphogenException e) {
            LOG.debug("{} sent no block data: {}", source.party().name(source.coordinator()), e.getMessage());
            return Optional.empty();
        }
    }
}
