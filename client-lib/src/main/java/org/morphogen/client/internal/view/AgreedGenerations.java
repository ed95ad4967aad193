package org.morphogen.client.internal.view;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * The generations that a client queries, one of each party: the newest two that began with the same snapshot and have
 * an epoch in common. Usually both parties serve them. While only one party has moved on to a newer snapshot, the
 * client queries that party's earlier generation, which it still answers. Answers of different generations must never
 * be combined: the result would be random, and further requests would send each party key shares that the other party
 * cannot match.
 *
 * <p>Two generations are equal if their snapshot digests are: these cover the tables' hash seeds and the matrix.
 * Generation numbers are not compared. Each party counts on its own, and a publication that failed at one party
 * advances its number.
 *
 * @param party0 generation of party 0
 * @param party1 generation of party 1
 */
public record AgreedGenerations(GenerationView party0, GenerationView party1) {
    private static final Map<String, Function<GenerationView, Object>> COMPARED = new LinkedHashMap<>();

    static {
        COMPARED.put("snapshot digest", served -> served.digest().hex());
        compareEpoch("base", GenerationView::base);
    }

    /**
     * Returns the generations of both parties that a client can query. Fails with PARTIES_DISAGREE if no two
     * generations began with the same snapshot; the message and the facts list all differences between the served
     * generations. Fails like {@link CommonEpochs#newest} if generations of the same snapshot have no epoch in common.
     * Parties that state different chain ids disagree too.
     */
    static AgreedGenerations of(PartyView party0, PartyView party1) {
        requireOneChain(party0.chainId(), party1.chainId());
        List<AgreedGenerations> sameSnapshot = pairs(party0.answered(), party1.answered()).stream()
                .filter(AgreedGenerations::haveSameSnapshot)
                .toList();
        if (sameSnapshot.isEmpty()) {
            throw new AgreedGenerations(party0.served(), party1.served()).disagreement();
        }
        return sameSnapshot.stream()
                .filter(pair -> pair.epochs().anyInCommon())
                .findFirst()
                .orElseThrow(() -> sameSnapshot.getFirst().epochs().noneInCommon());
    }

    private static void requireOneChain(OptionalLong zero, OptionalLong one) {
        if (zero.isPresent() && one.isPresent() && !zero.equals(one)) {
            throw FailureReason.PARTIES_DISAGREE
                    .because("The parties state different chain ids, " + zero.getAsLong() + " and " + one.getAsLong()
                            + ".")
                    .with("party 0 chain id", Long.toString(zero.getAsLong()))
                    .with("party 1 chain id", Long.toString(one.getAsLong()))
                    .advising("Use two parties on the same chain.");
        }
    }

    /** Returns the generation of this party that a client queries. */
    GenerationView served(int party) {
        return party == 0 ? party0 : party1;
    }

    /** Returns the epochs that both generations can answer. */
    CommonEpochs epochs() {
        return CommonEpochs.of(party0, party1);
    }

    /** Returns all pairs of a generation of party 0 and one of party 1, newest first. */
    private static List<AgreedGenerations> pairs(List<GenerationView> zero, List<GenerationView> one) {
        List<AgreedGenerations> pairs = new ArrayList<>();
        for (int older = 0; older < zero.size() + one.size() - 1; older++) {
            for (int i = Math.max(0, older - one.size() + 1); i <= Math.min(older, zero.size() - 1); i++) {
                pairs.add(new AgreedGenerations(zero.get(i), one.get(older - i)));
            }
        }
        return pairs;
    }

    private boolean haveSameSnapshot() {
        return COMPARED.values().stream().allMatch(of -> of.apply(party0).equals(of.apply(party1)));
    }

    private MorphogenException disagreement() {
        List<String> differing = new ArrayList<>();
        Map<String, String> facts = new LinkedHashMap<>();
        COMPARED.forEach((what, of) -> {
            Object zero = of.apply(party0);
            Object one = of.apply(party1);
            if (!zero.equals(one)) {
                differing.add(what + " (party 0: " + zero + ", party 1: " + one + ")");
                facts.put("party 0 " + what, zero.toString());
                facts.put("party 1 " + what, one.toString());
            }
        });
        return FailureReason.PARTIES_DISAGREE
                .because("The parties serve different snapshots; they differ in " + String.join(", ", differing) + ".")
                .with(facts);
    }

    private static void compareEpoch(String name, Function<GenerationView, Epoch> of) {
        COMPARED.put(name + " epoch", served -> of.apply(served).number());
        COMPARED.put(name + " block number", served -> of.apply(served).block().number());
        COMPARED.put(name + " block hash", served -> of.apply(served).block().hash());
        COMPARED.put(name + " digest", served -> of.apply(served).digest());
        COMPARED.put(name + " state root", served -> of.apply(served).block().stateRoot());
    }
}
