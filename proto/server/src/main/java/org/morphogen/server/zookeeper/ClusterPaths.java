package org.morphogen.server.zookeeper;

import java.util.Locale;

/**
 * ZooKeeper paths of a party's records. The records are small: no rows and no deltas.
 *
 * @param party 0 or 1
 */
public record ClusterPaths(int party) {
    public ClusterPaths {
        if (party != 0 && party != 1) {
            throw new IllegalArgumentException("party: " + party + " is neither 0 nor 1");
        }
    }

    /** Returns the parent path of all other paths of the party. */
    public String root() {
        return "/morphogen/party-" + party;
    }

    /** Returns the parent path under which servers show their certificates. Others may write there, so it is outside the root. */
    public String identityClaims() {
        return root() + "-identities";
    }

    /** Returns where the supervisor of a coordinator keeps the party's roster for it, without the secrets. */
    public String machines(String coordinatorId) {
        return root() + "/machines/" + coordinatorId;
    }

    /** Returns the parent path of the nodes' ephemeral {@link NodeRegistration}s. */
    public String nodes() {
        return root() + "/nodes";
    }

    /** Returns the path of a node's ephemeral registration. */
    public String node(String nodeId) {
        return nodes() + "/" + nodeId;
    }

    /** Returns the parent path of the coordinators' ephemeral registrations. */
    public String coordinators() {
        return root() + "/coordinators";
    }

    /** Returns the path of a coordinator's ephemeral registration. */
    public String coordinator(String coordinatorId) {
        return coordinators() + "/" + coordinatorId;
    }

    /** Returns the parent path of the coordinators' ephemeral records of the nodes that they reach. */
    public String links() {
        return root() + "/links";
    }

    /** Returns the path of the latch by which the coordinators elect their leader. */
    public String leader() {
        return root() + "/leader";
    }

    /** Returns the path of the newest leader's term, a number that grows with every new leader. */
    public String term() {
        return root() + "/term";
    }

    /** Returns the path of the cluster id, which identifies the cluster that the records belong to. */
    public String cluster() {
        return root() + "/cluster";
    }

    /** Returns the parent path of the generations' records. */
    public String generations() {
        return root() + "/generations";
    }

    /** Returns the path of one generation's record, which holds its state. */
    public String generation(long generation) {
        return generations() + "/" + padded(generation);
    }

    /** Returns the parent path of the generations' chunk assignments, which state the nodes for each chunk. */
    public String assignments() {
        return root() + "/assignments";
    }

    /** Returns the path of one generation's chunk assignment. */
    public String assignment(long generation) {
        return assignments() + "/" + padded(generation);
    }

    /** Returns the parent path of the windows of generations that follow the chain but are not the served one. */
    public String windows() {
        return root() + "/windows";
    }

    /** Returns the path of the window of a generation that follows the chain but is not the served one. */
    public String window(long generation) {
        return windows() + "/" + padded(generation);
    }

    /** Returns the path of the record of what administrators want, such as to drain a node. */
    public String goal() {
        return root() + "/goal";
    }

    /** Returns the path of the record of the nodes that have answered wrongly, or have needed repairs. */
    public String faults() {
        return root() + "/faults";
    }

    /** Returns the parent path of the records of what administrators have changed. */
    public String changes() {
        return root() + "/changes";
    }

    /** Returns the path of the record of the backups that every coordinator should find. */
    public String backups() {
        return root() + "/backups";
    }

    /** Returns the parent path of the rounds' records. */
    public String rounds() {
        return root() + "/rounds";
    }

    /** Returns the path of one round's record. */
    public String round(String id) {
        return rounds() + "/" + id;
    }

    /** Returns the path of the ids of the rounds that ended last. */
    public String endedRounds() {
        return root() + "/ended-rounds";
    }

    /** Returns the path of the record that names the served generation and its head. */
    public String serving() {
        return root() + "/serving";
    }

    /**
     * Returns the path of the cluster view, a {@code ClusterView} message that the leader writes and all coordinators
     * serve.
     */
    public String view() {
        return root() + "/view";
    }

    /**
     * Returns a generation's number padded to ten digits, so that names sort as numbers do. Independent of the
     * machine's locale.
     */
    private static String padded(long generation) {
        return String.format(Locale.ROOT, "%010d", generation);
    }
}
