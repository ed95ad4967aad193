package org.morphogen.coordinator.cluster.otherparty;

import org.morphogen.protocol.v1.ClusterView;

/** The other party's cluster view as far as this party knows it. */
public sealed interface OtherPartyView {
    /**
     * The view is not known, because the settings do not name the other party's coordinators.
     *
     * @param isUnattended whether this party renews without an operator who agrees on the times with the other one
     */
    record NotNamed(boolean isUnattended) implements OtherPartyView {}

    /**
     * The view is not known, because none of the other party's coordinators has answered recently.
     *
     * @param why the last failure, one sentence
     */
    record Unreachable(String why) implements OtherPartyView {}

    /** The other party's cluster view from a recent answer. */
    record Known(ClusterView view) implements OtherPartyView {}
}
