package org.morphogen.party.member;

import org.morphogen.protocol.v1.Member;
import org.morphogen.transport.Endpoint;

/** The ports that members open to each other, as offsets from the first private port. */
public enum MemberPort {
    COORDINATOR(0),
    NODE(3),
    SUPERVISOR(9),
    QUORUM(10),
    ELECTION(11);

    private final int offset;

    MemberPort(int offset) {
        this.offset = offset;
    }

    public Endpoint of(Member machine) {
        return new Endpoint(machine.getHost(), machine.getFirstPort() + offset);
    }

    /** Returns where the machine itself listens. */
    public Endpoint listenOf(Member machine) {
        return machine.getMapped()
                ? new Endpoint(
                        machine.getHost().contains(":") ? "::" : "0.0.0.0",
                        of(machine).port())
                : of(machine);
    }
}
