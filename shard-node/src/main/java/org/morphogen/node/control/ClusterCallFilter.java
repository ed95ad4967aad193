package org.morphogen.node.control;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.util.Set;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.generation.OwnCluster;
import org.morphogen.protocol.v1.ForwardServiceGrpc;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.cluster.ClusterIdHeader;
import org.morphogen.server.cluster.NodeIdHeader;
import org.morphogen.transport.PartyHeader;

/**
 * Rejects control calls from coordinators of other clusters. Without this check, a node would obey a command to drop
 * its rows after it was started with the address of another cluster's ZooKeeper, or after its ZooKeeper lost its data.
 */
public final class ClusterCallFilter implements ServerInterceptor {
    /**
     * Calls that coordinators of other clusters may make too. They only read, and help an operator to find out that a
     * node is in the wrong cluster.
     */
    private static final Set<String> OPEN = Set.of(
            NodeControlServiceGrpc.getStatusMethod().getFullMethodName(),
            NodeControlServiceGrpc.getInventoryMethod().getFullMethodName());

    /** Calls that make a node without rows a member of the cluster. */
    private static final Set<String> JOINING = Set.of(
            NodeControlServiceGrpc.getHoldMethod().getFullMethodName(),
            NodeControlServiceGrpc.getHoldRoundMethod().getFullMethodName());

    /** Calls that delete rows, which the node must know to be the caller's. */
    private static final Set<String> DELETING = Set.of(
            NodeControlServiceGrpc.getDropMethod().getFullMethodName(),
            NodeControlServiceGrpc.getDiscardMethod().getFullMethodName());

    private static final String FORWARD = ForwardServiceGrpc.getForwardMethod().getFullMethodName();

    private final OwnCluster own;

    private ClusterCallFilter(OwnCluster own) {
        this.own = own;
    }

    /** Returns a node's control service that rejects calls from other clusters. */
    public static BindableService guarding(BindableService control, OwnCluster own) {
        return () -> ServerInterceptors.intercept(control, new ClusterCallFilter(own));
    }

    /** Returns a node's service for forwarded requests. It states its party only to a caller that means this very node. */
    public static BindableService guarding(BindableService forward, OwnCluster own, int party, String nodeId) {
        return guarding(NodeIdHeader.guarding(nodeId, PartyHeader.withParty(party, forward)), own);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        check(call.getMethodDescriptor().getFullMethodName(), headers);
        return next.startCall(call, headers);
    }

    private void check(String method, Metadata headers) {
        if (OPEN.contains(method)) {
            return;
        }
        ClusterId caller = ClusterIdHeader.read(headers)
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because(
                        "morphogen-cluster: the call does not state its cluster."));
        if (JOINING.contains(method)) {
            own.join(caller);
        } else if (DELETING.contains(method)) {
            own.requireKnown(caller);
        } else if (method.equals(FORWARD) && own.id().isEmpty()) {
            throw FailureReason.OTHER_CLUSTER.because("This node has not joined a cluster yet.");
        } else {
            own.require(caller);
        }
    }
}
