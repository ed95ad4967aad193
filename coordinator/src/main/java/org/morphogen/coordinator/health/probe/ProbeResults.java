package org.morphogen.coordinator.health.probe;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.protocol.v1.PartyWarning;

/**
 * What the last round of probes has found.
 *
 * @param answered the addresses that have answered
 * @param failed those that have failed twice in a row
 * @param notChecked by party: why nothing can be tried there, in a few words
 * @param wrongSeal a table whose rows the parties' answers did not add up to
 * @param warnings about the certificates at these addresses
 */
public record ProbeResults(
        Set<ClientAddress> answered,
        Map<ClientAddress, ProbeFailure> failed,
        Map<Integer, String> notChecked,
        Optional<String> wrongSeal,
        List<PartyWarning> warnings) {
    public static final ProbeResults NONE = new ProbeResults(Set.of(), Map.of(), Map.of(), Optional.empty(), List.of());

    public ProbeResults {
        answered = Set.copyOf(answered);
        failed = Map.copyOf(failed);
        notChecked = Map.copyOf(notChecked);
        warnings = List.copyOf(warnings);
    }

    /** Whether a node has answered at its public addresses, or else nothing can be tried at its party. */
    public boolean reaches(int party, String nodeId) {
        Predicate<ClientAddress> ofNode =
                address -> address.party() == party && address.kind() == ClientAddress.Kind.NODE;
        List<ClientAddress> nodes = answered.stream().filter(ofNode).toList();
        List<ClientAddress> its =
                nodes.stream().filter(address -> address.id().equals(nodeId)).toList();
        if (sharedWebAddresses().stream().anyMatch(its::contains)
                || failed.keySet().stream()
                        .filter(ofNode)
                        .anyMatch(address -> address.id().equals(nodeId))) {
            return false;
        }
        return its.stream().anyMatch(address -> !address.isWeb())
                || (nodes.stream().allMatch(ClientAddress::isWeb) && notChecked.containsKey(party));
    }

    /** A browser's call names no node, so at these addresses another one may have answered it. */
    List<ClientAddress> sharedWebAddresses() {
        List<ClientAddress> nodes = answered.stream()
                .filter(address -> address.kind() == ClientAddress.Kind.NODE)
                .toList();
        return nodes.stream()
                .filter(ClientAddress::isWeb)
                .filter(web -> nodes.stream()
                        .anyMatch(other -> other.party() == web.party()
                                && !other.id().equals(web.id())
                                && other.endpoint().equals(web.endpoint())))
                .toList();
    }
}
