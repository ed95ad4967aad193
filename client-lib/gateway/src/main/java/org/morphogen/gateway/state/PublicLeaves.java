package org.morphogen.gateway.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.morphogen.client.lookup.Address;

/** What the warm-ups of all public contracts have read, at one block. Blocks share what they have not changed. Immutable. */
final class PublicLeaves {
    private final Map<Address, Integer> places;
    private final List<WarmUp> warmUps;

    /**
     * The accounts and slots that one contract's warm-up has read, its own account among them.
     *
     * @param isOutdated whether one of its slots or codes has changed since it ran, so that it may read others now
     */
    record WarmUp(Address contract, Map<Leaf, Value> values, boolean isOutdated) {
        Value account() {
            return Objects.requireNonNull(values.get(Leaf.account(contract)));
        }

        /** Returns itself if nothing changes. */
        private WarmUp with(BiFunction<Leaf, Value, Value> change) {
            Map<Leaf, Value> changed = new HashMap<>();
            values.forEach((leaf, before) -> Optional.of(change.apply(leaf, before))
                    .filter(after -> !after.isSameAs(before))
                    .ifPresent(after -> changed.put(leaf, after)));
            if (changed.isEmpty()) {
                return this;
            }
            boolean mayReadOthers = changed.entrySet().stream()
                    .anyMatch(one -> one.getKey().kind() == Leaf.Kind.SLOT
                            || !one.getValue()
                                    .account()
                                    .codeHash()
                                    .equals(Objects.requireNonNull(values.get(one.getKey()))
                                            .account()
                                            .codeHash()));
            values.forEach(changed::putIfAbsent);
            return new WarmUp(contract, Map.copyOf(changed), isOutdated || mayReadOthers);
        }
    }

    private PublicLeaves(Map<Address, Integer> places, List<WarmUp> warmUps) {
        this.places = places;
        this.warmUps = warmUps;
    }

    static PublicLeaves of(List<WarmUp> warmUps) {
        Map<Address, Integer> places = new HashMap<>();
        IntStream.range(0, warmUps.size())
                .forEach(i -> places.put(warmUps.get(i).contract(), i));
        return new PublicLeaves(places, List.copyOf(warmUps));
    }

    Optional<WarmUp> warmUpOf(Address contract) {
        return Optional.ofNullable(places.get(contract)).map(warmUps::get);
    }

    /** Returns the accounts and slots of all warm-ups. */
    Map<Leaf, Value> all() {
        Map<Leaf, Value> all = new LinkedHashMap<>();
        warmUps.forEach(one -> all.putAll(one.values()));
        return all;
    }

    /** Returns the contracts whose warm-up must run again. */
    List<Address> outdated() {
        return contracts(WarmUp::isOutdated);
    }

    /** Returns the contracts whose storage an access list has changed. */
    List<Address> withoutRoot() {
        return contracts(one -> !one.account().hasRoot());
    }

    private List<Address> contracts(Predicate<WarmUp> which) {
        return warmUps.stream().filter(which).map(WarmUp::contract).toList();
    }

    /** Returns the same leaves with what a function makes of each value. */
    PublicLeaves with(BiFunction<Leaf, Value, Value> change) {
        return new PublicLeaves(
                places, warmUps.stream().map(one -> one.with(change)).toList());
    }

    /** Returns these in place of the same contracts' warm-ups. */
    PublicLeaves replacing(List<WarmUp> newer) {
        List<WarmUp> all = new ArrayList<>(warmUps);
        newer.forEach(one -> all.set(Objects.requireNonNull(places.get(one.contract())), one));
        return new PublicLeaves(places, all);
    }
}
