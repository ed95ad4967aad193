package org.morphogen.client.internal.view;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Endpoint;

/**
 * Checks that no process belongs to both parties. Such a process would get both DPF keys of a pair, which together
 * reveal what is looked up, and its answers would look normal. Compares endpoints in any spelling, and the addresses
 * that host names resolve to. This finds mistakes early. Host names may resolve to other addresses later, so nodes must
 * also state their party before they get a key ({@link org.morphogen.transport.PartyHeader}). Thread-safe.
 */
public final class PartySeparationCheck {
    /** Maximum number of host names to resolve; a party may list any number. */
    private static final int MAX_NAMES = 1024;
    /** A number of an IPv4 address. */
    private static final String PART = "(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)";
    /** Matches IP literals, short forms such as 127.1 included, which parse without a DNS lookup. */
    private static final Pattern ADDRESS = Pattern.compile("(?:" + PART + "\\.){0,3}" + PART + "|[0-9a-f:\\[].*:.*");

    private static final long RESOLVING_SECONDS = 2;

    private final List<Coordinators> coordinators;
    /** The endpoints of party 0 and party 1 that passed the last check. */
    private volatile List<Set<Endpoint>> lastChecked = List.of();

    private volatile List<List<Endpoint>> lastStated = List.of(List.of(), List.of());

    /** A port of a machine: {@code machine} is an address, or the name of a host whose address is unknown. */
    private record Place(Object machine, int port) {}

    PartySeparationCheck(List<Coordinators> coordinators) {
        this.coordinators = List.copyOf(coordinators);
    }

    /** Returns an endpoint of party 1 that is also one of party 0, if there is one. Does not resolve host names. */
    public static Optional<Endpoint> shared(Collection<Endpoint> party0, Collection<Endpoint> party1) {
        return shared(party0, party1, host -> Set.of(addressOrName(host)));
    }

    /**
     * Fails with PARTY_MISBEHAVES if both parties name the same coordinator or node. Resolves host names if the
     * endpoints have changed since the last call, for at most {@value #RESOLVING_SECONDS} seconds; never behind a proxy.
     */
    void require(List<PartyView> views) {
        List<Set<Endpoint>> named =
                List.of(endpoints(coordinators.get(0), views.get(0)), endpoints(coordinators.get(1), views.get(1)));
        if (named.equals(lastChecked)) {
            return;
        }
        shared(named.get(0), named.get(1), resolver(named)).ifPresent(both -> {
            throw FailureReason.PARTY_MISBEHAVES.because("Both parties name " + both
                    + " as theirs, possibly spelled differently"
                    + (both.isLoopback() ? " (all loopback addresses count as one)" : "")
                    + ". It would learn what is looked up, so"
                    + " the client sends nothing.");
        });
        lastChecked = named;
    }

    /**
     * Lets each party use the coordinators that its view names, unless the other party names them too. That is no failure, since
     * coordinators get no keys, and two behind proxies may well advertise the same private address.
     */
    void admitCoordinators(List<PartyView> views) {
        List<List<Endpoint>> stated =
                views.stream().map(PartyView::coordinators).toList();
        if (stated.equals(lastStated)) {
            return;
        }
        List<Set<Endpoint>> named =
                List.of(endpoints(coordinators.get(0), views.get(0)), endpoints(coordinators.get(1), views.get(1)));
        named.get(0).addAll(stated.get(0));
        named.get(1).addAll(stated.get(1));
        Function<String, Set<Object>> machines = resolver(named);
        synchronized (this) {
            for (int party = 0; party < stated.size(); party++) {
                Set<Endpoint> others = named.get(1 - party);
                coordinators
                        .get(party)
                        .learn(stated.get(party).stream()
                                .filter(one ->
                                        shared(others, List.of(one), machines).isEmpty())
                                .toList());
            }
            lastStated = stated;
        }
    }

    private Function<String, Set<Object>> resolver(List<Set<Endpoint>> named) {
        // A party could name a host for each client, and learn that client's resolver in spite of the proxy.
        Map<String, Set<Object>> machines =
                coordinators.getFirst().route().proxy().isPresent()
                        ? Map.of()
                        : machines(named, coordinators.getFirst().executor());
        return host -> machines.getOrDefault(host, Set.of(addressOrName(host)));
    }

    private static Optional<Endpoint> shared(
            Collection<Endpoint> party0, Collection<Endpoint> party1, Function<String, Set<Object>> machines) {
        Set<Place> known =
                party0.stream().flatMap(endpoint -> places(endpoint, machines)).collect(Collectors.toSet());
        return party1.stream()
                .filter(endpoint -> places(endpoint, machines).anyMatch(known::contains))
                .findFirst();
    }

    private static Stream<Place> places(Endpoint endpoint, Function<String, Set<Object>> machines) {
        return machines.apply(endpoint.host()).stream().map(machine -> new Place(machine, endpoint.port()));
    }

    private static Set<Endpoint> endpoints(Coordinators coordinators, PartyView view) {
        Set<Endpoint> endpoints = new HashSet<>(coordinators.configured());
        Stream.concat(view.serving().stream(), view.earlier().stream())
                .flatMap(served -> served.shards().stream())
                .forEach(shard -> shard.replicas().forEach(replica -> endpoints.add(replica.endpoint())));
        return endpoints;
    }

    /** Returns the addresses of all host names in these endpoints, as far as they could be resolved in time. */
    private static Map<String, Set<Object>> machines(List<Set<Endpoint>> parties, Executor executor) {
        Map<String, CompletableFuture<Set<Object>>> asked = parties.stream()
                .flatMap(Set::stream)
                .filter(endpoint -> !endpoint.isOnion())
                .map(Endpoint::host)
                .distinct()
                .filter(host -> addressOrName(host) instanceof String)
                .limit(MAX_NAMES)
                .collect(Collectors.toMap(
                        host -> host,
                        host -> CompletableFuture.supplyAsync(() -> resolved(host), executor)
                                .completeOnTimeout(Set.of(addressOrName(host)), RESOLVING_SECONDS, TimeUnit.SECONDS)));
        Map<String, Set<Object>> machines = new HashMap<>();
        asked.forEach((host, found) -> machines.put(host, found.join()));
        return machines;
    }

    private static Set<Object> resolved(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host))
                    .map(PartySeparationCheck::machine)
                    .collect(Collectors.toSet());
        } catch (UnknownHostException e) {
            return Set.of(addressOrName(host));
        }
    }

    /** Returns the address if the host is written as one, or else the host's name in lower case. */
    private static Object addressOrName(String host) {
        String name = host.toLowerCase(Locale.ROOT).replaceFirst("(?<=.)\\.$", "");
        if (name.equals("localhost")) {
            return InetAddress.getLoopbackAddress();
        }
        try {
            return ADDRESS.matcher(name).matches() ? machine(InetAddress.getByName(name)) : name;
        } catch (UnknownHostException e) {
            return name;
        }
    }

    /** Returns the address itself, but the same loopback address for every address that leads to this machine. */
    private static Object machine(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address;
    }
}
