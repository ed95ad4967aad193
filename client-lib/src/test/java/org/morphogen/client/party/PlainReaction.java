package org.morphogen.client.party;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;

/** How a fake node reacts to a plain read. */
@FunctionalInterface
public interface PlainReaction {
    PlainReaction ANSWER = changing(answer -> {});

    PlainReaction HANG = (request, right, caller) -> {};

    /** What gRPC answers for a node that lacks the method. */
    PlainReaction UNIMPLEMENTED = (request, right, caller) -> caller.onError(Status.UNIMPLEMENTED.asRuntimeException());

    void to(PlainRequest request, PlainResponse right, StreamObserver<PlainResponse> caller);

    static PlainReaction changing(Consumer<PlainResponse.Builder> change) {
        return (request, right, caller) -> {
            PlainResponse.Builder answer = right.toBuilder();
            change.accept(answer);
            caller.onNext(answer.build());
            caller.onCompleted();
        };
    }

    /** Returns a reaction that is this one in one table, and answers rightly in all others. */
    default PlainReaction onlyIn(String table) {
        return (request, right, caller) ->
                (request.getTable().equals(table) ? this : ANSWER).to(request, right, caller);
    }
}
