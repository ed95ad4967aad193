package org.morphogen.party.member;

import com.google.protobuf.ByteString;
import java.util.stream.IntStream;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.RosterRecord;

/** Rosters and observations for tests. */
final class Rosters {

    /** With its growth, it takes 1,150 bytes. */
    static final long ROW_BYTES = 1000;

    private Rosters() {}

    static Member machine(int number) {
        return Member.newBuilder()
                .setNumber(number)
                .setName("pir" + number + ".a.example")
                .setHost("10.0.0." + number)
                .setFirstPort(7401)
                .setCa(ByteString.copyFromUtf8("CA " + number))
                .setState(Member.State.ACTIVE)
                .setRoomBytes(2 * ROW_BYTES)
                .build();
    }

    static Roster of(int machines) {
        return new Roster(RosterRecord.newBuilder()
                .setEnsemble(1)
                .setPublished(true)
                .setRowBytes(ROW_BYTES)
                .setJoinToken("0123456789abcdef")
                .addAllMembers(IntStream.rangeClosed(1, machines)
                        .mapToObj(Rosters::machine)
                        .toList())
                .build());
    }
}
