package org.morphogen.client.internal.view;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetAccessListRequest;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches headers and access lists from either party, and takes only those with the right hash. Thread-safe. */
public final class BlockPartFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(BlockPartFetcher.class);
    private static final int MAX_AT_ONCE = 100;
    private static final long DEADLINE_MILLIS = 3_000;

    /** Twice what a block of 200 million gas can list. */
    private static final int MAX_LIST_BYTES = 32 << 20;

    private final List<Source> sources = new ArrayList<>();
    /** The source that was of use last, so that a silent one costs its deadline once. */
    private volatile int preferred;

    private record Source(Coordinators party, Endpoint coordinator) {}

    /** Creates a fetcher that asks the coordinators of these parties. */
    public BlockPartFetcher(List<Coordinators> parties) {
        parties.forEach(party -> party.endpoints().forEach(one -> sources.add(new Source(party, one))));
        preferred = ThreadLocalRandom.current().nextInt(sources.size());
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
                        "Both parties state another state root or number for block " + block.number()
                                + " than its header.");
            }
            headers.add(header);
        }
        return headers;
    }

    /** Returns the header that this one names as its parent; empty if no coordinator has it. */
    public Optional<BlockHeader> parentOf(BlockHeader child) {
        Map<Bytes32, BlockHeader> found = new HashMap<>();
        if (child.block().number() > 0) {
            // A header is asked for by its number and taken by its hash, so the state root does not matter.
            BlockInfo parent = new BlockInfo(child.block().number() - 1, child.parentHash(), Bytes32.ZERO);
            fetch(new ArrayList<>(List.of(parent)), found);
        }
        return Optional.ofNullable(found.get(child.parentHash()));
    }

    private void fetch(List<BlockInfo> lacking, Map<Bytes32, BlockHeader> found) {
        int first = preferred;
        for (int i = 0; i < sources.size() && !lacking.isEmpty(); i++) {
            int source = (first + i) % sources.size();
            for (ByteString rlp : ask(sources.get(source), lacking)) {
                Optional<BlockHeader> header = BlockHeader.parse(rlp.toByteArray());
                if (header.isPresent()
                        && lacking.removeIf(block ->
                                block.hash().equals(header.get().block().hash()))) {
                    found.put(header.get().block().hash(), header.get());
                    preferred = source;
                }
            }
        }
    }

    /** Returns the RLP of a block's access list; empty if it has none, or no coordinator sends it. */
    public Optional<byte[]> accessList(BlockHeader header) {
        GetAccessListRequest request = GetAccessListRequest.newBuilder()
                .setBlockHash(ByteString.copyFrom(header.block().hash().bytes()))
                .build();
        Optional<Bytes32> hash = header.accessListHash();
        int first = preferred;
        for (int i = 0; i < sources.size() && hash.isPresent(); i++) {
            int source = (first + i) % sources.size();
            Optional<byte[]> list = ask(
                            sources.get(source),
                            stub -> stub.getAccessList(request).getGzip())
                    .flatMap(BlockPartFetcher::unpacked);
            if (list.map(Keccak256::of).equals(hash)) {
                preferred = source;
                return list;
            }
        }
        return Optional.empty();
    }

    private static Optional<byte[]> unpacked(ByteString gzip) {
        try (InputStream in = new GZIPInputStream(gzip.newInput())) {
            return Optional.of(in.readNBytes(MAX_LIST_BYTES));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static List<ByteString> ask(Source source, List<BlockInfo> blocks) {
        GetHeadersRequest.Builder request = GetHeadersRequest.newBuilder();
        blocks.forEach(block -> request.addBlockNumbers(block.number()));
        return ask(source, stub -> stub.getHeaders(request.build()).getHeadersList())
                .orElse(List.of());
    }

    private static <T> Optional<T> ask(
            Source source, Function<ClusterViewServiceGrpc.ClusterViewServiceBlockingStub, T> call) {
        try {
            return Optional.of(source.party()
                    .ask(
                            source.coordinator(),
                            channel -> call.apply(ClusterViewServiceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS))));
        } catch (MorphogenException e) {
            // Earlier releases lack the methods.
            LOG.debug("{} sent nothing of a block: {}", source.party().name(source.coordinator()), e.getMessage());
            return Optional.empty();
        }
    }
}
