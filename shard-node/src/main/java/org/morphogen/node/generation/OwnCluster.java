package org.morphogen.node.generation;

import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.disk.DataDirectory;
import org.morphogen.server.cluster.ClusterId;

/**
 * The cluster that this node's rows belong to, kept on disk. A node without rows joins the first cluster that assigns
 * chunks to it; from then on it refuses commands of other clusters. Rows that are set aside count as its rows.
 * Thread-safe.
 */
public final class OwnCluster {
    private static final JsonRecordFile<Belonging> FILE = new JsonRecordFile<>(Belonging.class);

    private final DataDirectory directory;
    private final TermFence term;
    private Optional<ClusterId> id;

    private record Belonging(String clusterId) {}

    /**
     * Reads the node's cluster from disk. Fails with STORAGE_FAILED if the file is damaged, since a wrong guess could
     * cost the node its rows.
     */
    OwnCluster(DataDirectory directory, TermFence term) {
        this.directory = directory;
        this.term = term;
        this.id = read(directory);
    }

    private static Optional<ClusterId> read(DataDirectory directory) {

        try {
            return FILE.readOrRestore(directory.clusterFile()).map(kept -> new ClusterId(kept.clusterId()));
        } catch (IllegalArgumentException e) {
            throw FailureReason.STORAGE_FAILED.because(directory.clusterFile() + " is damaged: " + e.getMessage()
                    + ". Copy the id from the same file on another node of this party; if there is no other"
                    + " node, delete the file.");
        }
    }

    /** Returns the id of the node's cluster; empty if the node has not joined one. */
    public synchronized Optional<ClusterId> id() {
        return id;
    }

    /**
     * Fails with OTHER_CLUSTER if the caller is of another cluster than this node, or if the node holds rows and does
     * not know their cluster.
     */
    public synchronized void requireKnown(ClusterId caller) {
        require(caller);
        if (id.isEmpty() && directory.hasRows()) {
            throw FailureReason.OTHER_CLUSTER.because(
                    "This node holds rows of an unknown cluster. Publish again first.");
        }
    }

    /**
     * Fails with OTHER_CLUSTER if the caller is of another cluster than this node. Accepts every caller while the
     * node's cluster is unknown.
     */
    public synchronized void require(ClusterId caller) {
        if (id.isPresent() && !id.get().equals(caller)) {
            throw FailureReason.OTHER_CLUSTER.because("This node holds rows of cluster " + id.get()
                    + ", and the command came from cluster " + caller + ".");
        }
    }

    /**
     * Makes a node that holds no rows, or does not know their cluster, join the caller's cluster. Otherwise fails with
     * OTHER_CLUSTER if the caller is of another cluster than the node.
     */
    public synchronized void join(ClusterId caller) {
        directory.requireSame();
        if (id.isPresent() && directory.hasRows()) {
            require(caller);
        } else if (!id.equals(Optional.of(caller))) {
            // Forgets the newest leader's term, since terms of the old cluster have no meaning in the new one.
            term.forget();
            FILE.write(directory.clusterFile(), new Belonging(caller.hex()));

            id = Optional.of(caller);
        }
    }

    /**
     * Moves all rows of a stopped node to another folder, so that the node can join another cluster than
     * {@code cluster}. Deletes nothing. Does nothing if the node belongs to another cluster already, so that a repeated
     * call is harmless.
     *
     * @return the folder that has the rows now; empty if nothing was moved
     */
    public static Optional<Path> leave(DataDirectory directory, ClusterId cluster) {
        if (!read(directory).equals(Optional.of(cluster))) {
            return Optional.empty();
        }
        return Optional.of(directory.leave(cluster.hex()));
    }
}
