package org.morphogen.client.internal.view;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.morphogen.client.proof.BlobSchedule;
import org.morphogen.client.proof.StatedChain;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;

/** Decodes the cluster view that a coordinator sends. Fails with PARTY_MISBEHAVES and names the invalid field. */
final class ViewDecoder {
    private static final int MAX_SHARDS = 1 << 16;
    private static final int MAX_REPLICAS = 64;
    private static final int MAX_NAME_CHARS = 300;
    private static final int MAX_REASON_CHARS = 1000;
    /** The end of the year 9999. Later times in a cluster view are reduced to it, so that any time can be printed. */
    private static final long LATEST_SECOND = 253_402_300_799L;

    /** Wallets hold a chain id as a number of JavaScript. */
    private static final long MAX_CHAIN_ID = (1L << 53) - 1;

    private ViewDecoder() {}

    /** Decodes a cluster view; fails if it is not that of {@code party}. */
    static PartyView decode(int party, ClusterView view) {
        return decode(party, view, List.of());
    }

    /** Decodes a view of a watch, which may keep epochs of the generations in that stream's previous view. */
    static PartyView decode(int party, ClusterView view, List<GenerationView> previous) {
        if (view.getParty() != party) {
            String found = Integer.toUnsignedString(view.getParty());
            throw misbehaves(
                    party,
                    "the coordinator configured for party " + party + " speaks for party " + found,
                    Map.of("expected", Integer.toString(party), "found", found));
        }
        try {
            requireAtMost(PartyView.MAX_EARLIER, "earlier", view.getEarlierCount());
            return new PartyView(
                    party,
                    view.getVersion(),
                    view.getClusterId(),
                    shown(view.getPaused()),
                    view.hasServing() ? Optional.of(served(view.getServing(), previous)) : Optional.empty(),
                    view.getEarlierList().stream()
                            .map(earlier -> served(earlier, previous))
                            .toList(),
                    view.getMaxCodeBytes(),
                    chainId(view.getChainId()),
                    view.getPastAmsterdam(),
                    chain(view),
                    hosts("coordinators", view.getCoordinatorsList()),
                    hosts("other_coordinators", view.getOtherCoordinatorsList()),
                    view.getZookeeperAway());
        } catch (IllegalArgumentException | MorphogenException e) {
            throw misbehaves(party, "its cluster view is invalid: " + e.getMessage(), Map.of());
        }
    }

    private static List<Endpoint> hosts(String field, List<String> addresses) {
        return addresses.stream()
                .limit(PartyName.MAX_HOSTS)
                .map(address -> Endpoint.parse(name(field, address)))
                .toList();
    }

    private static OptionalLong chainId(long stated) {
        return stated > 0 && stated <= MAX_CHAIN_ID ? OptionalLong.of(stated) : OptionalLong.empty();
    }

    private static StatedChain chain(ClusterView view) {
        var blobs = view.getBlobSchedule();
        return new StatedChain(
                blockNumber(view.hasSafeBlock(), view.getSafeBlock()),
                blockNumber(view.hasFinalizedBlock(), view.getFinalizedBlock()),
                Optional.of(new StatedChain.Blobs(
                                blobs.getSince(),
                                new BlobSchedule(blobs.getTarget(), blobs.getMax(), blobs.getBaseFeeUpdateFraction())))
                        .filter(stated -> view.hasBlobSchedule()),
                view.getServesBlocks(),
                view.getPastAmsterdam() ? Optional.of(StatedChain.Fork.UNKNOWN) : fork(view));
    }

    private static Optional<StatedChain.Fork> fork(ClusterView view) {
        var fork = view.getFork();
        long until = fork.getUntil() > 0 ? fork.getUntil() : Long.MAX_VALUE;
        return Optional.of(new StatedChain.Fork(fork.getName(), fork.getSince(), until))
                .filter(stated -> view.hasFork() && stated.since() >= 0);
    }

    private static OptionalLong blockNumber(boolean isStated, long number) {
        return isStated && number >= 0 ? OptionalLong.of(number) : OptionalLong.empty();
    }

    /** Digests that do not fit the window cost lookups, and do not make the view invalid. */
    private static Map<Bytes32, Bytes32> changeLists(
            ServedGeneration served, Window window, Optional<GenerationView> before) {
        Map<Bytes32, Bytes32> digests = new HashMap<>();
        for (int i = 0; i < window.epochs().size(); i++) {
            Bytes32 block = window.epochs().get(i).block().hash();
            int listed = i - served.getKeptEpochs();
            if (listed < 0) {
                before.map(known -> known.changeLists().get(block)).ifPresent(digest -> digests.put(block, digest));
            } else if (served.getChangeListsCount() == served.getWindowCount()
                    && served.getChangeLists(listed).size() == Bytes32.LENGTH) {
                digests.put(block, Bytes32.of(served.getChangeLists(listed).toByteArray()));
            }
        }
        return digests;
    }

    private static GenerationView served(ServedGeneration served, List<GenerationView> previous) {
        requireAtMost(MAX_SHARDS, "shards", served.getShardsCount());
        Optional<GenerationView> before = previous.stream()
                .filter(known -> known.generation() == served.getGeneration())
                .findFirst();
        Window window = window(served, before);
        return new GenerationView(
                served.getGeneration(),
                DeltaCodec.snapshotDigest(served.getSnapshotDigest()),
                epoch("base_epoch", served.getBaseEpoch()),
                window,
                Instant.ofEpochSecond(Math.clamp(served.getHeadSince(), 0, LATEST_SECOND)),
                shown(served.getStalled()),
                changeLists(served, window, before),
                served.getShardsList().stream().map(ViewDecoder::shard).toList());
    }

    private static Window window(ServedGeneration served, Optional<GenerationView> before) {
        requireAtMost(Window.MAX_EPOCHS, "window", served.getWindowCount());
        Epoch head = epoch("head", served.getHead());
        List<Epoch> epochs = new ArrayList<>();
        for (long i = 0; i < Integer.toUnsignedLong(served.getKeptEpochs()); i++) {
            long number = served.getKeptFrom() + i;
            epochs.add(before.flatMap(known -> known.window().numbered(number))
                    .orElseThrow(() -> new IllegalArgumentException("window: keeps epochs that were not sent")));
        }
        served.getWindowList().forEach(binding -> epochs.add(epoch("window", binding)));
        Window window = new Window(epochs);
        if (!window.head().equals(head)) {
            throw new IllegalArgumentException("window: its last epoch is not the head");
        }
        return window;
    }

    /**
     * Returns a reason that a party gives, in printable form. It is only shown to people, so unprintable characters are
     * removed and do not make the view invalid.
     */
    private static Optional<String> shown(String reason) {
        String shown = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS))
                .replaceAll("[^ -~]", " ")
                .strip();
        if (reason.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(shown.isEmpty() ? "for a reason that cannot be shown" : shown);
    }

    private static Epoch epoch(String field, EpochBinding binding) {
        try {
            return DeltaCodec.read(binding);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(field + "." + e.getMessage(), e);
        }
    }

    private static ShardView shard(Shard shard) {
        requireAtMost(MAX_REPLICAS, "replicas of a shard", shard.getReplicasCount());
        return new ShardView(
                shard.getId(),
                shard.getChunksList().stream().map(ViewDecoder::way).toList(),
                shard.getReplicasList().stream().map(ViewDecoder::replica).toList());
    }

    private static HeldWay way(WayChunks chunks) {
        List<ChunkSpan> spans = chunks.getRangesList().stream()
                .map(range -> new ChunkSpan(range.getFirst(), range.getCount()))
                .toList();
        return new HeldWay(name("table", chunks.getTable()), chunks.getWay(), spans);
    }

    private static ShardReplica replica(Replica replica) {
        return new ShardReplica(
                name("node_id", replica.getNodeId()),
                Endpoint.parse(name("endpoint", replica.getEndpoint())),
                replica.getReady(),
                replica.getFolds());
    }

    /**
     * Returns a name from the cluster view if it is short and printable, so that messages and logs may contain it;
     * fails otherwise.
     */
    private static String name(String field, String text) {
        if (text.length() > MAX_NAME_CHARS || !text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(field + ": must be at most " + MAX_NAME_CHARS + " printable characters");
        }
        return text;
    }

    private static void requireAtMost(int most, String what, int count) {
        if (count > most) {
            throw new IllegalArgumentException(what + ": " + count + " exceeds the limit of " + most);
        }
    }

    private static MorphogenException misbehaves(int party, String what, Map<String, String> facts) {
        return FailureReason.PARTY_MISBEHAVES
                .because("Party " + party + ": " + what + ".")
                .with(facts);
    }
}
