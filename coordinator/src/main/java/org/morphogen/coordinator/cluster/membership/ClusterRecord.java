package org.morphogen.coordinator.cluster.membership;

import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.zookeeper.RecordCodec;

/**
 * The record in ZooKeeper of the party's cluster id.
 *
 * @param newestAdopted newest generation that nodes held when ZooKeeper's records were last rebuilt from them; 0 if
 *     they never were. Nodes may hold generations up to this one without a record; a newer one without a record is a
 *     sign of outdated records.
 */
public record ClusterRecord(String id, long newestAdopted) {
    /** Converts the record to and from the content of its znode. */
    public static final RecordCodec<ClusterRecord> CODEC = new RecordCodec<>(ClusterRecord.class);

    public ClusterRecord {
        new ClusterId(id);
    }

    public ClusterId clusterId() {
        return new ClusterId(id);
    }
}
