package org.morphogen.client.internal.view;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.morphogen.client.proof.StatedChain;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Endpoint;

/**
 * The cluster view of one party: which generations it answers, and from which nodes. It has passed all checks that need
 * no other data.
 *
 * @param party 0 or 1
 * @param version grows with every change of the view
 * @param cluster id of the party's cluster, the same in all its views; empty if the party sends none
 * @param paused why the party serves nothing at the moment, in its own words; empty if it gives no reason
 * @param serving the served generation; empty while the party serves nothing
 * @param earlier generations that were served before and are still answered, newest first
 * @param maxCodeBytes length of the longest code on the chain, as the party states it; 0 if it does not
 * @param chainId empty if the party states none
 * @param isPastAmsterdam whether the party states that the chain has had a fork after Amsterdam
 * @param chain what else the party states of the chain
 * @param coordinators where the party says that they are
 * @param otherCoordinators where it says that the other party's are
 * @param isZooKeeperAway whether the sender says that another coordinator may have a newer view
 */
public record PartyView(
        int party,
        long version,
        String cluster,
        Optional<String> paused,
        Optional<GenerationView> serving,
        List<GenerationView> earlier,
        int maxCodeBytes,
        OptionalLong chainId,
        boolean isPastAmsterdam,
        StatedChain chain,
        List<Endpoint> coordinators,
        List<Endpoint> otherCoordinators,
        boolean isZooKeeperAway) {
    /** Maximum number of earlier generations in a cluster view. */
    static final int MAX_EARLIER = 16;

    public PartyView {
        earlier = List.copyOf(earlier);
        coordinators = List.copyOf(coordinators);
        otherCoordinators = List.copyOf(otherCoordinators);
        if (earlier.size() > MAX_EARLIER) {
            throw new IllegalArgumentException("earlier: " + earlier.size() + " exceeds the limit of " + MAX_EARLIER);
        }
        if (serving.isEmpty() && !earlier.isEmpty()) {
            throw new IllegalArgumentException("earlier: listed although no generation is served");
        }
    }

    /** Returns the served generation; fails with NOT_SERVING if there is none. */
    public GenerationView served() {
        return serving.orElseThrow(() -> FailureReason.NOT_SERVING
                .because("Party " + party
                        + paused.map(why -> " is not serving right now: " + why + ".")
                                .orElse(" serves no generation yet."))
                .with("party", Integer.toString(party)));
    }

    /** Returns all generations that the party answers, newest first; fails with NOT_SERVING if it serves none. */
    public List<GenerationView> answered() {
        return Stream.concat(Stream.of(served()), earlier.stream()).toList();
    }
}
