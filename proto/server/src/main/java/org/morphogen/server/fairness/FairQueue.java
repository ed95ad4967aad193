package org.morphogen.server.fairness;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Orders waiting work so that callers get equal service, and likewise each caller's addresses, their connections and their items
 * (hierarchical fair queueing; see {@link Peer}). A flow is any of these. It has a sum of the service that it has had, and the
 * flow with the smallest sum goes first.
 *
 * <p>A flow that arrives begins some credit below those that have been waiting all the time, so a modest caller overtakes greedy
 * ones. A flow keeps its sum while it is idle: by pausing it regains credit no faster than the others are served. All sums are
 * forgotten when nothing waits. The order depends on costs and callers alone, and not on a clock. Not thread-safe.
 */
public final class FairQueue<T> {
    private static final int MAX_IDLE_FLOWS = 16_384;

    private final ToDoubleFunction<T> remaining;
    private final DoubleSupplier credit;
    private final Flow all = new Flow(null, "");
    private final IdentityHashMap<T, Flow> items = new IdentityHashMap<>();
    private final SequencedSet<Flow> idle = new LinkedHashSet<>();

    /**
     * An item's place in the order.
     *
     * @param hasCredit whether the item overtakes others on credit, which lasts until it is done
     */
    public record Place<T>(T item, boolean hasCredit) {}

    /** @param finish the sum of the item's flow once the item is done */
    private record Finishing<T>(T item, double cost, double finish, boolean hasCredit) {}

    /**
     * Creates an empty queue.
     *
     * @param remaining the cost of what an item still needs; what it falls by counts as service
     * @param credit in the same unit
     */
    public FairQueue(ToDoubleFunction<T> remaining, DoubleSupplier credit) {
        this.remaining = remaining;
        this.credit = credit;
    }

    public void add(Peer from, T item) {
        Flow flow = all;
        for (Object key : from.path()) {
            Flow parent = flow;
            flow = parent.known.computeIfAbsent(key, _ -> new Flow(parent, key));
            idle.remove(flow);
            parent.activate(flow);
        }
        Flow own = new Flow(flow, item);
        own.item = item;
        own.cost = remaining.applyAsDouble(item);
        flow.activate(own);
        items.put(item, own);
    }

    /** Removes an item, if it is there. */
    public void remove(T item) {
        Flow own = items.remove(item);
        if (own == null) {
            return;
        }
        own.settle();
        own.deactivate();
        if (items.isEmpty()) {
            all.known.clear();
            idle.clear();
        }
        while (idle.size() > MAX_IDLE_FLOWS) {
            idle.removeFirst().forget();
        }
    }

    /** Removes the item of the flow that has had the least service, and counts all of its cost as served. */
    public Optional<T> poll() {
        Flow flow = all;
        while (!flow.active.isEmpty()) {
            flow = flow.leastServed();
        }
        T item = flow.item;
        if (item != null) {
            flow.charge(flow.cost);
            flow.cost = 0;
            remove(item);
        }
        return Optional.ofNullable(item);
    }

    /** Returns all items in the order in which an equal division of the service would finish them. */
    public List<Place<T>> inOrder() {
        items.values().forEach(Flow::settle);
        return all.inOrder().stream()
                .map(one -> new Place<>(one.item(), one.hasCredit()))
                .toList();
    }

    private final class Flow {
        private final @Nullable Flow parent;
        private final Object key;
        /** The flows within this one, the idle ones too. */
        private final Map<Object, Flow> known = new HashMap<>();

        private final SequencedSet<Flow> active = new LinkedHashSet<>();
        private @Nullable T item;
        /** What the item still needed when it was last asked. */
        private double cost;

        private double service;
        /** The least sum with which a flow within this one arrives. */
        private double floor;

        Flow(@Nullable Flow parent, Object key) {
            this.parent = parent;
            this.key = key;
        }

        void activate(Flow within) {
            within.service = Math.max(within.service, floor);
            active.add(within);
        }

        void deactivate() {
            if (parent == null) {
                return;
            }
            parent.active.remove(this);
            if (item == null) {
                idle.add(this);
            }
            if (parent.active.isEmpty()) {
                parent.deactivate();
            }
        }

        void forget() {
            if (parent != null) {
                parent.known.remove(key, this);
            }
        }

        void settle() {
            if (item != null) {
                double left = Math.min(cost, remaining.applyAsDouble(item));
                charge(cost - left);
                cost = left;
            }
        }

        void charge(double served) {
            if (parent != null) {
                service += served;
                // The floor rises even while newcomers get all the service, so that nobody waits behind them for ever.
                // At half
                // the pace of an equal division, it still falls behind those who wait all the time.
                parent.floor += served / (2 * parent.active.size());
                parent.charge(served);
            }
        }

        /** Also raises the floor to the credit below that flow. */
        Flow leastServed() {
            Flow least = Collections.min(active, Comparator.comparingDouble(flow -> flow.service));
            floor = Math.max(floor, least.service - credit.getAsDouble());
            return least;
        }

        List<Finishing<T>> inOrder() {
            if (item != null) {
                return List.of(new Finishing<>(item, cost, cost, false));
            }
            if (active.isEmpty()) {
                return List.of();
            }
            Flow least = leastServed();
            if (active.size() == 1) {
                return least.inOrder();
            }
            double endOfCredit = floor + credit.getAsDouble();
            List<Finishing<T>> merged = new ArrayList<>();
            for (Flow flow : active) {
                double finish = flow.service;
                for (Finishing<T> one : flow.inOrder()) {
                    finish += one.cost();
                    merged.add(new Finishing<>(one.item(), one.cost(), finish, finish < endOfCredit));
                }
            }
            merged.sort(Comparator.comparingDouble(Finishing::finish));
            return merged;
        }
    }
}
