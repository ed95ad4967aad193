package org.morphogen.node.forward;

import java.util.concurrent.CompletableFuture;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.server.fairness.Peer;

/** A node that answers subqueries from its own chunks: this node, or another one. Thread-safe. */
public interface ShardHolder {
    /**
     * Returns at once. The future completes with the node's answer, or with an answer that says why there is none. Cancelling
     * it cancels the request.
     */
    CompletableFuture<ForwardedAnswer> ask(Peer from, ForwardedRequest request);

    /** Whether the node has stopped answering pings, so that other replicas should be asked. */
    default boolean isSilent() {
        return false;
    }

    static ForwardedAnswer failure(MorphogenException why) {
        return ForwardedAnswer.newBuilder()
                .setFailure(FailureCodec.toMessage(why))
                .build();
    }
}
