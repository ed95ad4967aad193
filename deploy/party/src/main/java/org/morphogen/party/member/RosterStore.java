package org.morphogen.party.member;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.runtime.disk.DurableFile;

/** This machine's copy of the roster, with the files that follow from it. Thread-safe. */
final class RosterStore {

    private final MemberFiles files;
    private volatile Roster current;

    /** What the files hold, which is older while the disk is full. */
    private volatile Roster written;

    RosterStore(MemberFiles files) throws IOException {
        this(files, files.member().read());
        files.member().writeBundle(current);
    }

    /** Starts with a roster that needs no writing. */
    RosterStore(MemberFiles files, Roster roster) {
        this.files = files;
        this.written = roster;
        this.current = roster;
    }

    /** Makes this machine a member. The roster comes last, since it marks the folder as a member's. */
    static void create(MemberFiles files, Roster first) throws IOException {
        writeTokens(files, RosterRecord.getDefaultInstance(), first.record());
        files.member().write(first);
    }

    Roster current() {
        return current;
    }

    /** Returns the roster whose CAs this machine's servers have. Only its secrets may be given to a caller. */
    Roster written() {
        return written;
    }

    /** Restores a damaged bundle. */
    synchronized void writeBundle() throws IOException {
        files.member().writeBundle(current);
    }

    /** Changes a roster that no other machine has, in memory alone. */
    synchronized void amend(UnaryOperator<Roster> change) {
        current = change.apply(current);
    }

    /** Merges a roster into this one. That comes into force even if the disk is full, and the next call tries the files again. */
    synchronized void adopt(Roster offered) throws IOException {
        change(own -> RosterMerge.of(own, offered));
    }

    synchronized void change(UnaryOperator<Roster> change) throws IOException {
        current = change.apply(current);
        if (!current.record().equals(written.record())) {
            writeTokens(files, written.record(), current.record());
            files.member().write(current);
            written = current;
        }
    }

    private static void writeTokens(MemberFiles files, RosterRecord before, RosterRecord now) throws IOException {
        if (!now.getJoinToken().equals(before.getJoinToken())) {
            DurableFile.writePrivate(files.joinToken(), now.getJoinToken() + "\n");
        }
        if (!now.getOtherJoinToken().equals(before.getOtherJoinToken())) {
            DurableFile.writePrivate(files.otherJoinToken(), now.getOtherJoinToken() + "\n");
        }
    }

    /** Returns the change that shares the join tokens which the operator or the other party has replaced on this machine. */
    synchronized UnaryOperator<Roster> replacedTokens() {
        RosterRecord known = written.record();
        String own = token(files.joinToken()).orElse(known.getJoinToken());
        String other = token(files.otherJoinToken()).orElse(known.getOtherJoinToken());
        // A token that has changed in the roster meanwhile wins.
        return roster -> roster.edit(next -> next.setJoinToken(
                        next.getJoinToken().equals(known.getJoinToken()) ? own : next.getJoinToken())
                .setOtherJoinToken(
                        next.getOtherJoinToken().equals(known.getOtherJoinToken()) ? other : next.getOtherJoinToken()));
    }

    static Optional<String> token(Path file) {
        try {
            return Optional.of(JoinToken.read("joinToken", file));
        } catch (MorphogenException _) {
            return Optional.empty();
        }
    }
}
