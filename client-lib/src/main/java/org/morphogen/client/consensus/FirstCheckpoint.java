package org.morphogen.client.consensus;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.morphogen.client.consensus.SyncException.Kind;
import org.morphogen.hash.Bytes32;

/**
 * The consensus clients' word on where to begin, for a user who names no checkpoint. All that answer must agree, so one
 * honest server among them is enough. An instance serves one poll, and asks each server once. Not thread-safe.
 */
final class FirstCheckpoint {
    /** Enough of a root to tell it from another. */
    private static final int SHOWN_CHARS = 10;

    private final List<BeaconApi> apis;
    private final List<Offer> offers = new ArrayList<>();
    private final Map<BeaconApi, SyncException> failures = new HashMap<>();

    /** @param server its place among the user's, from 1 */
    private record Offer(int server, BeaconApi.Finality finality) {}

    FirstCheckpoint(List<BeaconApi> apis) {
        this.apis = apis;
    }

    /**
     * Returns a root that one server calls finalized, and every other finalized or justified. An honest server that is an
     * epoch behind has only justified what the others have finalized.
     *
     * @param inTurn the server whose failure is thrown if none answers
     */
    Bytes32 root(BeaconApi inTurn) throws SyncException, InterruptedException {
        if (offers.isEmpty() && failures.isEmpty()) {
            askAll();
        }
        if (offers.isEmpty()) {
            throw Objects.requireNonNull(failures.get(inTurn));
        }
        return offers.stream()
                .map(offer -> offer.finality().finalized())
                .filter(root -> offers.stream().allMatch(offer -> vouches(offer.finality(), root)))
                .findFirst()
                .orElseThrow(this::conflict);
    }

    private void askAll() throws InterruptedException {
        for (int i = 0; i < apis.size(); i++) {
            try {
                offers.add(new Offer(i + 1, apis.get(i).finality()));
            } catch (SyncException e) {
                failures.put(apis.get(i), e);
            }
        }
    }

    private static boolean vouches(BeaconApi.Finality finality, Bytes32 root) {
        return finality.finalized().equals(root) || finality.justified().contains(root);
    }

    private SyncException conflict() {
        String named = offers.stream()
                .map(offer -> "server " + offer.server() + ": "
                        + offer.finality().finalized().toString().substring(0, SHOWN_CHARS))
                .collect(Collectors.joining(", "));
        return new SyncException(
                Kind.CONFLICTING_CHECKPOINTS,
                "The consensus clients (--consensus) name different finalized checkpoints (" + named
                        + "). One is out of sync, on another chain, or lying." + SyncException.CHECKPOINT_ADVICE);
    }
}
