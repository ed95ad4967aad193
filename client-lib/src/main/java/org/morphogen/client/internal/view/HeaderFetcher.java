package org.morphogen.client.internal.view;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches headers from either party: a header is taken only if it has the hash that both state. Thread-safe. */
public final class HeaderFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(HeaderFetcher.class);
    private static final int MAX_AT_ONCE = 100;
    private static final long DEADLINE_MILLIS = 3_000;

    private final List<Source> sources = new ArrayList<>();
    /** The source that was of use last, so that a silent one costs its deadline once. */
    private volatile int preferred;

    private record Source(Coordinators party, Endpoint coordinator) {}

    /** Creates a fetcher that asks the coordinators of these parties. */
    public HeaderFetcher(List<Coordinators> parties) {
        parties.forEach(party -> party.endpoints().forEach(one -> sources.add(new Source(party, one))));
    }

    /**
     * Returns the headers of these blocks, in their order, without those that no coordinator has.
     *
     * @throws MorphogenException PARTY_MISBEHAVES if a block's header has another number or state root
     */
    public List<BlockHeader> fetch(List<BlockInfo> blocks) {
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

    private static List<ByteString> ask(Source source, List<BlockInfo> blocks) {
        GetHeadersRequest.Builder request = GetHeadersRequest.newBuilder();
        blocks.forEach(block -> request.addBlockNumbers(block.number()));
        try {
            return source.party()
                    .ask(
                            source.coordinator(),
                            channel -> ClusterViewServiceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
                                    .getHeaders(request.build())
                                    .getHeadersList());
        } catch (MorphogenException e) {
            // Earlier releases lack the method.
            LOG.debug("{} sent no headers: {}", source.party().name(source.coordinator()), e.getMessage());
            return List.of();
        }
    }
}
