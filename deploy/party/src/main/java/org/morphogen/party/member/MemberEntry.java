package org.morphogen.party.member;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.transport.PartyName;

/** Reads, makes and changes this machine's entry in its roster, while none of its servers runs. */
public final class MemberEntry {

    private MemberEntry() {}

    /** Fails with SETTINGS_INVALID if this machine has been removed, or its folder is a copy. */
    public static Member of(MemberFolder folder) throws IOException {
        Roster roster = folder.read();
        ByteString ca = folder.ca();
        if (Files.exists(folder.removed())
                || roster.record().getRemovedList().stream()
                        .anyMatch(gone -> gone.getCa().equals(ca))) {
            throw removal();
        }
        if (Files.exists(folder.superseded())) {
            throw superseded(folder);
        }
        return roster.withCa(ca).orElseThrow(() -> folder.damaged("files of this machine's CA"));
    }

    static MorphogenException removal() {
        return FailureReason.SETTINGS_INVALID
                .because("This machine has been removed from its party.")
                .advising(
                        "Its folder is of no further use. To add the machine again, use a new --folder and a new token.");
    }

    static MorphogenException superseded(MemberFolder folder) {
        return FailureReason.SETTINGS_INVALID
                .because("This folder is a copy: its member has run on another machine since.")
                .advising(
                        "To add this machine, use a new --folder and a member token. If it is to replace that machine, stop that, and delete "
                                + folder.superseded() + ".");
    }

    /** Makes a party of one machine the first member of itself. */
    public static void found(MemberFiles files, Member machine, RosterRecord party) throws IOException {
        Member self = machine.toBuilder()
                .setCa(files.member().ca())
                .setState(Member.State.ACTIVE)
                .build();
        EnsembleFolder zooKeeper = new EnsembleFolder(files.zooKeeper());
        int number = EnsembleFacts.nextEnsemble(self, 0, zooKeeper.facts(false).epoch());
        zooKeeper.found(self, number);
        RosterStore.create(
                files,
                new Roster(party.toBuilder()
                        .setEnsemble(number)
                        .addMembers(self)
                        .setJoinToken(RosterStore.token(files.joinToken()).orElseThrow())
                        .build()));
    }

    /** Fails with SETTINGS_INVALID unless this machine can open a member's ports, and reach those that are mapped to it. */
    public static void requirePorts(Member machine) {
        try (var _ = PortCheck.listen(machine)) {
            if (machine.getMapped()) {
                PortCheck.requireListening(machine);
            }
        }
    }

    /** Fails with SETTINGS_INVALID if a party counts a member at this address, whose folder is then lost or too old. */
    public static void requireUnexpected(Member machine) throws IOException {
        Optional<String> caller = PortCheck.awaitGreeting(machine);
        if (caller.isPresent()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("The machine at " + caller.get() + " expects a member of its party at " + machine.getHost()
                            + ", and this folder has none. This command would set up a second party.")
                    .advising(
                            "If the folder is lost, run 'morphogen admin remove' on that machine, and enrol this one with --member-of.");
        }
    }

    /** Fails with SETTINGS_INVALID unless this folder's member may run with this name and address. */
    public static void requireMovable(MemberFolder folder, Member machine) throws IOException {
        Member known = of(folder);
        boolean moves = !Roster.isSamePlace(known, machine);
        for (Member other : moves ? folder.read().others(known) : List.<Member>of()) {
            requireApart(machine, other);
        }
        if (moves || machine.getMapped()) {
            folder.renewIfDue(known, Instant.now());
            if (Peers.answersElsewhere(known, folder.tls())) {
                throw FailureReason.SETTINGS_INVALID
                        .because("This folder belongs to the member %s, which runs at %s. It is a copy."
                                .formatted(known.getName(), known.getHost()))
                        .advising(
                                "To move that member here, stop it first. To add a machine, use a new --folder and a member token.");
            }
        }
    }

    /** Addresses may be swapped, so only the name must be free. */
    private static void requireApart(Member machine, Member other) {
        if (machine.getName().equals(other.getName())) {
            throw FailureReason.SETTINGS_INVALID
                    .because("Another member has the name " + other.getName() + ".")
                    .advising("Correct --domain.");
        }
        if (PartyName.parse(machine.getName()).tls()
                        != PartyName.parse(other.getName()).tls()
                || MemberPort.NODE.of(machine).isLoopback()
                        != MemberPort.NODE.of(other).isLoopback()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("Either all machines of a party are on loopback, or none.")
                    .advising("Correct --domain and --member-address.");
        }
    }

    /** Gives this machine's entry this name and address, unless it has them. The others learn that from its greetings. */
    public static void move(MemberFiles files, Member machine) throws IOException {
        Member known = of(files.member());
        if (!Roster.isSamePlace(known, machine)) {
            Set<String> former = new LinkedHashSet<>(known.getFormerNamesList());
            former.add(known.getName());
            former.remove(machine.getName());
            Member moved = machine.toBuilder()
                    .setMoves(known.getMoves() + 1)
                    .addAllFormerNames(former)
                    .build();
            new RosterStore(files).change(roster -> roster.withMove(moved));
        }
    }
}
