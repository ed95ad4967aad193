package org.morphogen.node.control;

/** A node's state, as NodeStatus reports it; docs/operating/troubleshooting.md explains the states too. */
public enum NodeState {
    /** The node reads its disk and starts its services. */
    STARTING,
    /** The node holds no rows, because no coordinator has assigned any. */
    EMPTY,
    /** Chunks are being downloaded or read into memory; those already in memory are served. */
    LOADING,
    /** All chunks that are assigned to the node are in memory and served. */
    READY,
    /**
     * A chunk or generation cannot be loaded, or the scan engine failed. The rest is served, and the node's status
     * describes the problem.
     */
    DEGRADED,
    /** The node is shutting down and takes no new work. */
    STOPPING
}
