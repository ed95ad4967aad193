package org.morphogen.coordinator.round;

import java.time.InstantSource;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.server.zookeeper.ClusterPaths;

/**
 * What this coordinator needs to lead rounds, the same in each of its terms.
 *
 * @param mayTake whether a node may get something new
 * @param replicas number of nodes that hold a round
 * @param folder for publications that are passed on
 */
public record RoundContext(
        CuratorFramework client,
        ClusterPaths paths,
        KnownNodes nodes,
        Predicate<NodeObservation> mayTake,
        IntSupplier replicas,
        RoundSettings settings,
        PublicationFolder folder,
        InstantSource clock) {}
