package org.morphogen.coordinator.cluster.otherparty;

import java.util.List;
import org.morphogen.protocol.v1.ClusterView;

/**
 * What a client would find at the other party now. Views and silence are empty while that is not known.
 *
 * @param isNamed whether the settings name that party
 * @param views those of its coordinators that answered when last asked, the newest first
 * @param silence why none answers, once all have failed
 * @param isMisnamed whether that is because the settings name a coordinator that is not of that party
 */
public record OtherPartyReach(boolean isNamed, List<ClusterView> views, String silence, boolean isMisnamed) {
    public static final OtherPartyReach NOT_NAMED = new OtherPartyReach(false, List.of(), "");

    public OtherPartyReach {
        views = List.copyOf(views);
    }

    public OtherPartyReach(boolean isNamed, List<ClusterView> views, String silence) {
        this(isNamed, views, silence, false);
    }
}
