package org.morphogen.coordinator.health.condition;

import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.generation.records.PartyRecords;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/** Compares ZooKeeper's records with what nodes report that they hold. Stateless. */
final class RecordChecks {
    private RecordChecks() {}

    static Stream<Problem> lost(ObservedParty party) {
        String effect = party.lossWithoutNodes().isPresent()
                ? " No running node holds rows."
                : " Lookups continue, but nothing is changed and no blocks are applied.";
        return party.recordsContradiction().stream()
                .map(why -> ProblemChecks.problem(Kind.RECORDS_LOST, "", why + effect, lostAdvice(party)));
    }

    private static String lostAdvice(ObservedParty party) {
        Supervision supervision = party.supervision();
        String records = supervision.recovers()
                ? "The party rebuilds the records once all nodes run and have loaded their rows, unless ZooKeeper has another cluster's."
                : "Restore ZooKeeper's data, or start all nodes and then run " + supervision.admin("adopt") + ".";
        return party.lossWithoutNodes().isPresent()
                ? records + " If the nodes' rows are lost too, " + party.wayBack()
                : records;
    }

    static Stream<Problem> nodesOfOtherClusters(ObservedParty party) {
        return trustedRecords(party)
                .flatMap(records -> nodes(party)
                        .filter(node -> !node.mayServe(records.cluster().clusterId()))
                        .map(node -> node.registration().nodeId())
                        .map(id -> ProblemChecks.problem(
                                Kind.NODE_OF_OTHER_CLUSTER,
                                id,
                                "Node " + id + " holds rows of another cluster, so this party sends it no commands.",
                                party.supervision().hasMembers()
                                        ? "Remove its machine, and add it again with an empty folder."
                                        : "Check 'zookeeper' in its settings. To make it join this party, stop it, run"
                                                + " 'morphogen node --leave-cluster' and start it again.")));
    }

    static Stream<Problem> unrecorded(ObservedParty party) {
        return trustedRecords(party)
                .flatMap(_ -> UnrecordedGeneration.of(party).stream())
                .map(UnrecordedGeneration::generation)
                .map(generation -> ProblemChecks.problem(
                        Kind.GENERATION_UNRECORDED,
                        "generation " + generation,
                        "Nodes hold generation " + generation
                                + ", of which ZooKeeper has no record, and keep it; it takes up their memory.",
                        "If it is not needed, " + party.supervision().admin("abandon " + generation) + " deletes it."));
    }

    /**
     * Returns the records unless they are in doubt. Lost records would make every node look like one of another
     * cluster, and one problem is enough then.
     */
    private static Stream<PartyRecords> trustedRecords(ObservedParty party) {
        return party.records().stream().filter(_ -> party.recordsContradiction().isEmpty());
    }

    private static Stream<NodeObservation> nodes(ObservedParty party) {
        return party.nodes().values().stream().sorted(NodeObservation.BY_ID);
    }
}
