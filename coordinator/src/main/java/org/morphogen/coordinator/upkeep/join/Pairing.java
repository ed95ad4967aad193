package org.morphogen.coordinator.upkeep.join;

import io.grpc.Context;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.coordinator.cluster.otherparty.OtherHosts;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.PairRequest;

/**
 * Takes the join token that the other party hands over. A machine that it has removed can make the same call, since it
 * knows this party's token. So the token counts only if a member accepts it.
 *
 * @param other empty if the settings do not name that party. Then nothing is ever sent to it
 */
public record Pairing(Path file, Optional<OtherHosts> other) {

    /** Fails with UNAVAILABLE or REQUEST_INVALID, and then keeps the token that it has. */
    void accept(PairRequest request) {
        String token = JoinToken.requireValid(request.getJoinToken());
        if (JoinToken.isUsable(file) && JoinToken.read("joinToken", file).equals(token)) {
            return;
        }
        // Dead hosts may make this outlast the call. The caller's next attempt then finds it done.
        other.ifPresent(hosts -> Context.ROOT.run(() -> confirm(hosts, token, request)));
        JoinToken.store(token, file);
    }

    private void confirm(OtherHosts hosts, String token, PairRequest request) {
        OtherHosts.Reached reached = hosts.refresh();
        // Otherwise the new token would go to the very machine for whose removal it was made.
        if (hosts.trustsAny(request.getRemovedList())) {
            throw FailureReason.UNAVAILABLE.because("This party has not heard of that removal from the members yet.");
        }
        if (!JoinClient.isAccepted(token, reached.members(), hosts.dialer())) {
            throw FailureReason.UNAVAILABLE.because("No member of the calling party accepts that token.");
        }
    }
}
