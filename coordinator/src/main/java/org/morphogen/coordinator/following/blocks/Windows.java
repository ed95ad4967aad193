package org.morphogen.coordinator.following.blocks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;

/** The blocks in the windows of one view. Immutable. */
final class Windows {
    private final ClusterView view;
    private final Map<Bytes32, Listed> byHash = new LinkedHashMap<>();
    private final Map<Long, List<Listed>> byNumber = new HashMap<>();

    /**
     * A block of a window.
     *
     * @param parent empty for the oldest
     * @param changeList empty unless the view states one
     */
    record Listed(BlockInfo block, Optional<BlockInfo> parent, Optional<ListId> changeList) {}

    Windows(ClusterView view) {
        this.view = view;
        view.getEarlierList().forEach(this::add);
        add(view.getServing());
        byHash.values()
                .forEach(one -> byNumber.computeIfAbsent(one.block().number(), _ -> new ArrayList<>())
                        .add(one));
    }

    private void add(ServedGeneration generation) {
        boolean hasLists = generation.getChangeListsCount() == generation.getWindowCount();
        Optional<BlockInfo> parent = Optional.empty();
        for (int i = 0; i < generation.getWindowCount(); i++) {
            EpochBinding epoch = generation.getWindow(i);
            BlockInfo block = new BlockInfo(
                    epoch.getBlockNumber(),
                    Bytes32.of(epoch.getBlockHash().toByteArray()),
                    Bytes32.of(epoch.getStateRoot().toByteArray()));
            Optional<ListId> list =
                    hasLists ? ListId.of(epoch.getBlockHash(), generation.getChangeLists(i)) : Optional.empty();
            byHash.merge(
                    block.hash(),
                    new Listed(block, parent, list),
                    (one, other) -> new Listed(
                            block,
                            one.parent().or(other::parent),
                            one.changeList().or(other::changeList)));
            parent = Optional.of(block);
        }
    }

    ClusterView view() {
        return view;
    }

    /** Returns the number of the served generation's newest block; -1 if none is served. */
    long head() {
        return view.hasServing() ? view.getServing().getHead().getBlockNumber() : -1;
    }

    Optional<Listed> find(Bytes32 hash) {
        return Optional.ofNullable(byHash.get(hash));
    }

    /** Returns several blocks only while generations are on different sides of a reorg. */
    List<Listed> at(long number) {
        return byNumber.getOrDefault(number, List.of());
    }

    /** Whether a block is one of this many up to the head. */
    boolean isAmongLast(int count, long number) {
        return number >= 0 && number <= head() && head() - number < count;
    }

    /** Returns the change lists that the view states, oldest first. */
    List<ListId> changeLists() {
        return byHash.values().stream()
                .flatMap(one -> one.changeList().stream())
                .toList();
    }
}
