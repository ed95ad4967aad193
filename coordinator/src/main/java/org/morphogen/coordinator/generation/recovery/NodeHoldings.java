package org.morphogen.coordinator.generation.recovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.protocol.v1.NodeInventory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A list of everything that one node holds: its generations with their chunks and epochs.
 *
 * @param endpoint host:port at which the node registered
 */
public record NodeHoldings(String nodeId, String endpoint, NodeInventory holds) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHoldings.class);

    /** Asks every registered node what it holds; leaves out those that do not answer within {@code deadline}. */
    public static List<NodeHoldings> ask(KnownNodes nodes, Duration deadline) {
        Map<String, CompletableFuture<NodeHoldings>> answers = new TreeMap<>();
        nodes.observations()
                .keySet()
                .forEach(nodeId -> nodes.link(nodeId)
                        .ifPresent(link -> answers.put(
                                nodeId,
                                link.inventory(deadline)
                                        .thenApply(holds -> new NodeHoldings(nodeId, link.endpoint(), holds)))));
        List<NodeHoldings> all = new ArrayList<>();
        answers.forEach((nodeId, answer) -> {
            try {
                all.add(answer.join());
            } catch (CompletionException e) {
                LOG.warn("Node {} did not report what it holds: {}", nodeId, e.getMessage());
            }
        });
        return all;
    }
}
