package org.morphogen.node.forward;

import java.util.List;
import java.util.function.Consumer;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;

/**
 * What one shard has to answer of a client's request.
 *
 * @param holders in the order in which to ask them
 * @param sum takes the one answer that counts. If that has the wrong shape, it fails and changes nothing
 */
public record Subquery(ForwardedRequest request, List<ShardHolder> holders, Consumer<ForwardedAnswer> sum) {
    public Subquery {
        holders = List.copyOf(holders);
    }

    /** The request has DPF keys. */
    @Override
    public String toString() {
        return "Subquery";
    }
}
