package org.morphogen.client.internal.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfKeyPair;

/**
 * The DPF keys of the lookups in one message: one key pair per lookup and way, generated once. A retry sends the same
 * bytes. Secret and immutable.
 */
final class KeyBatch {
    /** Encoded DPF keys, indexed by party, way and lookup. */
    private final List<List<List<ByteString>>> encoded;

    private final List<Target> targets;

    private KeyBatch(List<List<List<ByteString>>> encoded, List<Target> targets) {
        this.encoded = encoded;
        this.targets = targets;
    }

    /**
     * Generates new DPF keys that select the rows of these lookup keys. The caller has checked that the lookup keys'
     * lengths fit the table.
     */
    static KeyBatch generate(TableQueryPlan plan, List<LookupKey> keys, DpfKeyGenerator generator) {
        List<Target> targets = keys.stream()
                .map(key -> new Target(plan.addressing(), key.secretBytes()))
                .toList();
        List<List<ByteString>> party0 = new ArrayList<>();
        List<List<ByteString>> party1 = new ArrayList<>();
        DpfDomain domain = plan.domain();
        for (int way = 0; way < plan.addressing().ways(); way++) {
            List<ByteString> forParty0 = new ArrayList<>(targets.size());
            List<ByteString> forParty1 = new ArrayList<>(targets.size());
            for (Target target : targets) {
                DpfKeyPair pair = generator.generate(domain, target.row(way));
                forParty0.add(ByteString.copyFrom(DpfKeyCodec.encode(pair.party0())));
                forParty1.add(ByteString.copyFrom(DpfKeyCodec.encode(pair.party1())));
            }
            party0.add(List.copyOf(forParty0));
            party1.add(List.copyOf(forParty1));
        }
        return new KeyBatch(List.of(party0, party1), targets);
    }

    int size() {
        return targets.size();
    }

    /** Returns the encoded DPF keys for one party and one way, one per lookup. */
    List<ByteString> keys(int party, int way) {
        return encoded.get(party).get(way);
    }

    /** Returns the rows that the client looks for, one target per lookup. */
    List<Target> targets() {
        return targets;
    }
}
