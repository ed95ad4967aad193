package org.morphogen.client.internal.view;

import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.morphogen.transport.Endpoint;

/**
 * Passes on the hosts of a party that a client may store. Alone, a party could give each client a name of its own, and the
 * other one could name itself. So both must state the same list. Thread-safe.
 */
public final class AgreedHosts {
    private final BiConsumer<String, List<Endpoint>> keep;
    private List<List<Endpoint>> last = List.of(List.of(), List.of());

    /** @param keep gets a {@link #key} and the hosts, whenever those change */
    public AgreedHosts(BiConsumer<String, List<Endpoint>> keep) {
        this.keep = keep;
    }

    /** What one pair of parties has agreed on says nothing about another pair. */
    public static String key(List<Endpoint> party, List<Endpoint> other) {
        return text(party) + " beside " + text(other);
    }

    private static String text(List<Endpoint> hosts) {
        return hosts.stream().map(Endpoint::toString).distinct().sorted().collect(Collectors.joining(","));
    }

    /** Returns the list if both state it, in an order that no party chooses; otherwise nothing. */
    static List<Endpoint> of(List<Endpoint> own, List<Endpoint> byOther) {
        return own.isEmpty() || !text(own).equals(text(byOther))
                ? List.of()
                : own.stream()
                        .distinct()
                        .sorted(Comparator.comparing(Endpoint::toString))
                        .toList();
    }

    synchronized void note(List<Coordinators> parties, List<PartyView> views) {
        List<List<Endpoint>> agreed = List.of(
                of(views.get(0).coordinators(), views.get(1).otherCoordinators()),
                of(views.get(1).coordinators(), views.get(0).otherCoordinators()));
        for (int party = 0; party < 2; party++) {
            if (!agreed.get(party).isEmpty() && !agreed.get(party).equals(last.get(party))) {
                keep.accept(
                        key(
                                parties.get(party).configured(),
                                parties.get(1 - party).configured()),
                        agreed.get(party));
            }
        }
        last = agreed;
    }
}
