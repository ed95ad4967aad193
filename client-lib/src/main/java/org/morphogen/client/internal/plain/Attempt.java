package org.morphogen.client.internal.plain;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.client.internal.view.ShardView;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.Endpoint;

/** One attempt to fetch some leaves or codes: whom it asks, and who has failed. Thread-safe. */
final class Attempt {
    private final OptionalInt onlyParty;
    private final Sources sources;
    private final SetMultimap<Integer, Endpoint> asked = HashMultimap.create();
    private final SortedMap<Integer, MorphogenException> failures = new TreeMap<>();
    private final Set<Endpoint> suspects = new HashSet<>();

    Attempt(OptionalInt onlyParty, Sources sources) {
        this.onlyParty = onlyParty;
        this.sources = sources;
    }

    /**
     * Returns the party to ask for a key. The first nibble of the contract, the code hash or the prefix decides, so that the
     * branch and the group of a prefix come from one party, and it is clear who has left them out.
     */
    int party(ByteString key) {
        int first = key.size() > Bytes32.LENGTH ? key.byteAt(0) : key.size() > 1 ? key.byteAt(1) : 0;
        return onlyParty.orElse(first >> 4 & 1);
    }

    List<ShardView> shards(int party) {
        return sources.shards(party);
    }

    /** Returns the node to ask for a shard; if there is none, the party has failed. */
    synchronized Optional<Endpoint> node(int party, ShardView shard) {
        Optional<Endpoint> node = sources.replica(shard);
        node.ifPresentOrElse(
                one -> asked.put(party, one),
                () -> failures.putIfAbsent(
                        party,
                        FailureReason.UNAVAILABLE.because(
                                "Party " + party + " has no replica of shard " + shard.id() + ".")));
        return node;
    }

    synchronized void failed(int party, Endpoint node, MorphogenException failure) {
        failures.putIfAbsent(party, failure);
        suspects.add(node);
    }

    /** Notes that what stands under a key was wrong or missing. Any node that answered for its party may be the cause. */
    synchronized void refuse(ByteString key, String what) {
        int party = party(key);
        if (!hasFailed(party)) {
            suspects.addAll(asked.get(party));
            failures.put(
                    party,
                    FailureReason.PARTY_MISBEHAVES
                            .because("Neither party has supplied " + what + ".")
                            .with("party", Integer.toString(party)));
        }
    }

    synchronized boolean hasFailed(int party) {
        return failures.containsKey(party);
    }

    synchronized Set<Endpoint> suspects() {
        return Set.copyOf(suspects);
    }

    synchronized Optional<MorphogenException> failure() {
        return failures.values().stream().findFirst();
    }
}
