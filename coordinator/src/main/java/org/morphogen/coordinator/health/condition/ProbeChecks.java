package org.morphogen.coordinator.health.condition;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.otherparty.GenerationPair;
import org.morphogen.coordinator.health.probe.ClientAddress;
import org.morphogen.coordinator.health.probe.ProbeFailure;
import org.morphogen.coordinator.health.probe.ProbeResults;
import org.morphogen.protocol.v1.ProbeCoverage;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.server.cluster.LookupVerdict;

/** Turns what the probes have found at this party into problems, and says how far they back a "yes". Stateless. */
final class ProbeChecks {
    private ProbeChecks() {}

    /** Returns a problem if a new client can reach none of the party's coordinators. */
    static Stream<Problem> access(ObservedParty party) {
        List<String> failed = party.probes().failed().keySet().stream()
                .filter(address -> address.kind() == ClientAddress.Kind.COORDINATOR && !address.isWeb())
                .map(ClientAddress::id)
                .toList();
        return failed.isEmpty() || !failed.containsAll(party.coordinators())
                ? Stream.empty()
                : Stream.of(ProblemChecks.problem(
                        Kind.NO_CLIENT_ACCESS,
                        "",
                        "No coordinator of this party answers at its address for clients.",
                        "Fix the problem under CLIENT_PORT_UNREACHABLE."));
    }

    /** Returns a problem for each address that has failed, unless another problem says that its node is not there. */
    static Stream<Problem> ports(ObservedParty party) {
        return party.probes().failed().entrySet().stream()
                .filter(failed -> failed.getKey().party() == party.view().getParty())
                .filter(failed -> failed.getKey().kind() == ClientAddress.Kind.COORDINATOR
                        || ShardCheck.isReadyButForProbes(party, failed.getKey().id()))
                .sorted(Map.Entry.comparingByKey(
                        Comparator.comparing(ClientAddress::id).thenComparing(ClientAddress::isWeb)))
                .map(failed -> port(failed.getKey(), failed.getValue()));
    }

    private static Problem port(ClientAddress address, ProbeFailure why) {
        return ProblemChecks.problem(
                Kind.CLIENT_PORT_UNREACHABLE,
                address.id(),
                "%s get no answer from %s at %s"
                        .formatted(address.isWeb() ? "Browsers" : "Clients", address.id(), why.sentence()),
                portAdvice(address.isWeb() ? "web.advertise" : "clients.advertise", why));
    }

    private static String portAdvice(String setting, ProbeFailure why) {
        return why.isOfCertificate()
                ? "Serve a valid certificate for that name, with its whole chain, or correct '" + setting
                        + "'. If clients name a CA of your own, put it into 'probe.tls.trusted'."
                : "Check that the process is running, then its '" + setting + "', and the firewall or load balancer in"
                        + " front of it. If only this machine cannot reach that address, as behind a NAT, set"
                        + " 'probe.parties: other'.";
    }

    /** A wrong sum does not tell whose answer was wrong. */
    static Stream<Problem> seals(ObservedParty party) {
        return party
                .probes()
                .wrongSeal()
                .filter(_ -> party.maintenance().differences().isEmpty())
                .filter(_ -> !NodeFaultCheck.explainsWrongSeals(party))
                .stream()
                .map(table -> ProblemChecks.problem(
                        Kind.ROWS_DIFFER,
                        "",
                        "The parties' answers to a lookup in table " + table + " do not add up, so some lookups fail.",
                        "If it lasts for two minutes, compare what "
                                + party.supervision().admin("digests --block N") + " prints at both parties."));
    }

    static ProbeCoverage coverage(ObservedParty party) {
        int own = party.view().getParty();
        Optional<GenerationPair> used = party.used();
        ServedGeneration generation =
                used.map(GenerationPair::own).orElse(party.view().getServing());
        return ProbeCoverage.newBuilder()
                .setOwnNotChecked(notChecked(party.probes(), own, generation))
                .setOtherNotChecked(used.map(pair -> notChecked(party.probes(), 1 - own, pair.theirs()))
                        .orElse(party.otherParty().isNamed() ? "it has not answered yet" : "that needs 'otherParty'"))
                .build();
    }

    private static String notChecked(ProbeResults probes, int party, ServedGeneration generation) {
        boolean allAnswered = generation.getShardsList().stream()
                .allMatch(shard -> shard.getReplicasList().stream()
                        .filter(Replica::getReady)
                        .anyMatch(replica -> probes.answered().contains(ClientAddress.of(party, replica))));
        return allAnswered ? "" : probes.notChecked().getOrDefault(party, LookupVerdict.PENDING);
    }
}
