package org.morphogen.coordinator.feed.probe;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The next hard fork that an execution client announces with {@code eth_config} (EIP-7910). That call has no names, so a fork
 * is recognised by what it adds.
 *
 * @param known whether this release follows a chain across it
 */
public record AnnouncedFork(Instant time, boolean known) {
    /** The system contracts and precompiles that Prague, Osaka and Amsterdam add. */
    private static final List<Set<String>> KNOWN_ADDITIONS = List.of(
            Set.of(
                    "CONSOLIDATION_REQUEST_PREDEPLOY_ADDRESS",
                    "DEPOSIT_CONTRACT_ADDRESS",
                    "HISTORY_STORAGE_ADDRESS",
                    "WITHDRAWAL_REQUEST_PREDEPLOY_ADDRESS",
                    "BLS12_G1ADD",
                    "BLS12_G1MSM",
                    "BLS12_G2ADD",
                    "BLS12_G2MSM",
                    "BLS12_PAIRING_CHECK",
                    "BLS12_MAP_FP_TO_G1",
                    "BLS12_MAP_FP2_TO_G2"),
            Set.of("P256VERIFY"),
            Set.of("BUILDER_DEPOSIT_CONTRACT_ADDRESS", "BUILDER_EXIT_CONTRACT_ADDRESS"));

    /** Reads the answer to {@code eth_config}; empty if no fork is announced. */
    static Optional<AnnouncedFork> of(JsonNode config) {
        JsonNode current = config.path("current");
        JsonNode next = config.path("next");
        if (!next.path("activationTime").canConvertToLong()) {
            return Optional.empty();
        }
        Set<String> added = Sets.difference(contracts(next), contracts(current));
        boolean onlyBlobs = added.isEmpty() && !next.path("blobSchedule").equals(current.path("blobSchedule"));
        long seconds = Math.clamp(next.path("activationTime").asLong(), 0, Instant.MAX.getEpochSecond());
        return Optional.of(
                new AnnouncedFork(Instant.ofEpochSecond(seconds), onlyBlobs || KNOWN_ADDITIONS.contains(added)));
    }

    private static Set<String> contracts(JsonNode fork) {
        Set<String> names = new HashSet<>();
        fork.path("systemContracts").fieldNames().forEachRemaining(names::add);
        fork.path("precompiles").fieldNames().forEachRemaining(names::add);
        return names;
    }

    /** Returns what an operator should know if the fork is not known. */
    public String warning() {
        return "The execution client announces a hard fork at " + time
                + " that this release of Morphogen does not know. The head may stall there; no answer will be wrong.";
    }
}
