package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The change lists that this coordinator has. The leader makes each one, and has the other coordinators fetch it before a view
 * states its digest. So it outlives the leader. A coordinator that has missed one fetches it when a client asks, or at the next
 * {@link #catchUp}. Thread-safe.
 */
public final class ChangeLists {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeLists.class);

    /** Has room for the longest list. */
    private static final long MAX_CACHED_BYTES = 40 << 20;

    private final CurrentWindows windows;
    private final ChangeListFolder folder;
    private final ListPeers peers;
    private final FetchCache<ListId> cache;

    /** A generation that is not served yet has a window that no view states, while lists leave the served one's. */
    private final int maxUnstated;

    public ChangeLists(ViewSource views, Path folder, ListPeers peers, int windowEpochs, MonotonicClock clock) {
        this.windows = new CurrentWindows(views);
        this.folder = new ChangeListFolder(folder);
        this.peers = peers;
        this.cache = new FetchCache<>(MAX_CACHED_BYTES, clock);
        this.maxUnstated = 2 * windowEpochs;
    }

    /** Keeps the list of a block that is about to become a head, and hands it to the other coordinators. */
    public void add(Bytes32 blockHash, ByteString rlp) throws InterruptedException {
        ListId id = new ListId(blockHash, Keccak256.of(rlp.toByteArray()));
        ByteString packed = cache.cached(id).orElseGet(() -> Gzip.pack(rlp));
        cache.put(id, packed);
        keep(id, packed);
        peers.offer(id);
    }

    /**
     * Returns what a view states for the epochs of a window: the digests that the view before it has, or else those of the lists
     * here. Returns none if no block has a list.
     */
    public List<ByteString> digests(List<EpochBinding> window, ClusterView before) {
        Windows stated = new Windows(before);
        List<ByteString> digests = window.stream()
                .map(epoch -> Bytes32.of(epoch.getBlockHash().toByteArray()))
                .map(hash ->
                        stated.find(hash).flatMap(Windows.Listed::changeList).or(() -> folder.find(hash)))
                .map(list -> list.map(id -> DeltaCodec.bytes(id.digest())).orElse(ByteString.EMPTY))
                .toList();
        return digests.stream().allMatch(ByteString::isEmpty) ? List.of() : digests;
    }

    /** Returns a block's compressed list; empty if it cannot be had. */
    public Optional<ByteString> find(Bytes32 blockHash) throws InterruptedException {
        Optional<ListId> id = windows.await(now -> now.find(blockHash).isPresent()
                        || folder.find(blockHash).isPresent())
                .find(blockHash)
                .flatMap(Windows.Listed::changeList)
                .or(() -> folder.find(blockHash));
        return id.isPresent() ? obtain(id.get()) : Optional.empty();
    }

    /** Fetches the stated lists that this coordinator lacks, newest first. One thread calls this from time to time. */
    public void catchUp() throws InterruptedException {
        for (ListId id : stated().orElse(List.of()).reversed()) {
            if (!folder.has(id)) {
                var _ = obtain(id);
            }
        }
    }

    /** Returns a compressed list without asking anybody. */
    Optional<ByteString> own(ListId id) {
        return cache.cached(id).or(() -> folder.read(id));
    }

    /** Returns a compressed list from wherever it is, and keeps it. */
    Optional<ByteString> obtain(ListId id) throws InterruptedException {
        Optional<ByteString> packed = cache.get(
                id,
                _ -> folder.read(id)
                        .or(() -> peers.fetch(id))
                        .map(found -> Map.of(id, found))
                        .orElse(Map.of()));
        if (packed.isPresent() && !folder.has(id)) {
            keep(id, packed.get());
        }
        return packed;
    }

    private void keep(ListId id, ByteString packed) {
        folder.put(id, packed);
        stated().ifPresent(stated -> folder.keepOnly(Set.copyOf(stated), maxUnstated));
        cache.remove(cached -> !folder.has(cached));
    }

    private Optional<List<ListId>> stated() {
        try {
            return Optional.of(windows.get().changeLists());
        } catch (MorphogenException e) {
            LOG.debug("It is not known yet which change lists are needed. {}", e.explain());
            return Optional.empty();
        }
    }
}
