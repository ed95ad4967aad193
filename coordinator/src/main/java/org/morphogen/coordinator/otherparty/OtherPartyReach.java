package org.morphogen.coordinator.otherparty;

import java.util.List;
import org.morphogen.protocol.v1.ClusterView;

/**
 * What a client would find at the other party now. Both parts are empty while that is not known.
 *
 * @param views those of its coordinators that answered when last asked, the newest first
 * @param silence why none answers, once all have failed
 */
public record OtherPartyReach(List<ClusterView> views, String silence) {
    public static final OtherPartyReach UNKNOWN = new OtherPartyReach(List.of(), "");

    public OtherPartyReach {
        views = List.copyOf(views);
    }
}
