package org.morphogen.party.member;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.transport.PartyName;

/** One version of a party's members, and what follows from it. Immutable. */
public final class Roster {

    /** A ZooKeeper id must fit into one byte. */
    static final int MAX_NUMBER = 254;

    /** The size of a renewed generation, to that of the one before. */
    public static final double GROWTH = 1.15;

    static final int COORDINATORS = 3;
    private static final int LETTERS = 26;

    private final RosterRecord record;

    public Roster(RosterRecord record) {
        this.record = record;
    }

    public RosterRecord record() {
        return record;
    }

    /** The first member keeps the ids that it had as a party of its own. */
    public static String nodeId(Member machine) {
        return "node-" + suffix(machine);
    }

    public static String coordinatorId(Member machine) {
        return "coordinator-" + suffix(machine);
    }

    private static String suffix(Member machine) {
        int number = machine.getNumber();
        return number <= LETTERS ? Character.toString('a' + number - 1) : Integer.toString(number);
    }

    public List<Member> members() {
        return record.getMembersList();
    }

    /** Returns the members that have reached ZooKeeper, and are to stay. */
    public List<Member> active() {
        return members().stream()
                .filter(machine -> machine.getState() == Member.State.ACTIVE)
                .toList();
    }

    /** Returns the ids of the nodes that may hold rows, and have not been given up. */
    public List<String> nodeIds() {
        return members().stream()
                .filter(machine -> machine.getState() == Member.State.ACTIVE
                        || machine.getState() == Member.State.LEAVING
                        || machine.getState() == Member.State.SUSPENDING)
                .map(Roster::nodeId)
                .toList();
    }

    static boolean isLeaving(Member machine) {
        return machine.getState() == Member.State.LEAVING || machine.getState() == Member.State.ABANDONED;
    }

    /** Whether a machine is still handing its rows and its roles over. */
    static boolean isHandingOver(Member machine) {
        return isLeaving(machine) || machine.getState() == Member.State.SUSPENDING;
    }

    static boolean isSuspended(Member machine) {
        return machine.getState() == Member.State.SUSPENDING || machine.getState() == Member.State.SUSPENDED;
    }

    List<Member> others(Member self) {
        return members().stream()
                .filter(machine -> machine.getNumber() != self.getNumber())
                .toList();
    }

    public List<Member> coordinators() {
        return active().stream().limit(COORDINATORS).toList();
    }

    /** Two voters would lose their quorum with either, so the second machine only observes. */
    List<Member> voters() {
        return active().stream()
                .limit(active().size() < COORDINATORS ? 1 : COORDINATORS)
                .toList();
    }

    Optional<Member> withCa(ByteString ca) {
        return members().stream().filter(machine -> machine.getCa().equals(ca)).findFirst();
    }

    /** Finds a member by its name or its node's id, or else the last one of that name that has been removed. */
    Optional<Member> named(String text) {
        return Stream.concat(members().stream(), record.getRemovedList().reversed().stream())
                .filter(machine -> nodeId(machine).equals(text) || isSameName(machine.getName(), text))
                .findFirst();
    }

    private static boolean isSameName(String name, String typed) {
        try {
            return PartyName.parse(typed).toString().equals(name);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    boolean has(Member machine) {
        return withCa(machine.getCa()).isPresent();
    }

    /** Returns the public names of removed machines that no member has now. */
    List<String> freedNames() {
        return record.getRemovedList().stream()
                .map(Member::getName)
                .distinct()
                .filter(name -> members().stream()
                        .noneMatch(machine -> machine.getName().equals(name)))
                .toList();
    }

    boolean hasRemoved(int number) {
        return record.getRemovedList().stream().anyMatch(gone -> gone.getNumber() == number);
    }

    /** Whether this roster has never heard of a machine, and has not given its number to another. */
    boolean lacks(Member machine) {
        return !hasRemoved(machine.getNumber())
                && members().stream().noneMatch(known -> known.getNumber() == machine.getNumber());
    }

    /** Whether a roster that this machine once had has a member which this one lacks. */
    boolean hasForgotten(Roster later) {
        return later.members().stream().anyMatch(this::lacks);
    }

    /** Whether a member has another address here than in an earlier roster. */
    boolean hasMovedSince(Roster earlier) {
        return members().stream()
                .anyMatch(machine -> machine.getMoves() > 0
                        && earlier.withCa(machine.getCa())
                                .filter(before -> !isAt(before, machine))
                                .isPresent());
    }

    /** Takes a member's name and address from this entry, if that has the later move. Two copies of a folder may have equally many. */
    Roster withMove(Member moved) {
        Comparator<Member> byMove = Comparator.comparingInt(Member::getMoves)
                .thenComparing(Member::getHost)
                .thenComparingInt(Member::getFirstPort)
                .thenComparing(Member::getName);
        return withCa(moved.getCa())
                .filter(known -> byMove.compare(moved, known) > 0)
                .map(known -> edit(
                        known,
                        entry -> entry.setMoves(moved.getMoves())
                                .setName(moved.getName())
                                .setHost(moved.getHost())
                                .setFirstPort(moved.getFirstPort())
                                .setMapped(moved.getMapped())
                                .clearFormerNames()
                                .addAllFormerNames(moved.getFormerNamesList())))
                .orElse(this);
    }

    /** Whether two entries have the same name and address. */
    public static boolean isSamePlace(Member one, Member other) {
        return isAt(one, other) && one.getName().equals(other.getName()) && one.getMapped() == other.getMapped();
    }

    ByteString sha256() {
        return MemberToken.sha256(record.toByteString());
    }

    /** Returns the coordinators' public names as one list. */
    public String name() {
        return coordinators().stream().map(Member::getName).collect(Collectors.joining(","));
    }

    /** Returns what an option asks for, or else two if the memory allows it. Whether a machine is away does not matter. */
    public int replicas() {
        int asked = active().stream().mapToInt(Member::getReplicas).max().orElse(0);
        return asked > 0 ? Math.min(asked, active().size()) : holds(2) ? 2 : 1;
    }

    /** Whether the active members have memory for this many replicas of the state and its growth. */
    public boolean holds(int replicas) {
        return holds(replicas, GROWTH);
    }

    boolean holds(int replicas, double growth) {
        long bytes = Math.max(1, (long) (record.getRowBytes() * growth));
        // A machine holds no chunk twice.
        return active().stream()
                        .mapToLong(machine -> Math.min(machine.getRoomBytes(), bytes))
                        .sum()
                >= replicas * bytes;
    }

    boolean isNewerThan(int ensemble, long version) {
        return record.getEnsemble() != ensemble ? record.getEnsemble() > ensemble : record.getVersion() > version;
    }

    boolean isNewerThan(Roster other) {
        return isNewerThan(other.record.getEnsemble(), other.record.getVersion());
    }

    public Roster edit(Consumer<RosterRecord.Builder> change) {
        RosterRecord.Builder next = record.toBuilder();
        change.accept(next);
        return new Roster(next.build());
    }

    /** Edits a member's entry, if the roster still has it. */
    public Roster edit(Member machine, Consumer<Member.Builder> change) {
        return edit(next -> next.getMembersBuilderList().stream()
                .filter(entry -> entry.getNumber() == machine.getNumber())
                .forEach(change));
    }

    /** Adds a machine, unless it is there. Fails with REQUEST_INVALID if it would be mistaken for a member. */
    Roster enrol(Member machine) {
        Optional<Member> known = withCa(machine.getCa());
        if (known.isPresent()) {
            if (!isSamePlace(known.get(), machine)) {
                throw refusal(
                        "This folder has already enrolled as " + known.get().getName() + ".", "Use a new --folder.");
            }
            return this;
        }
        if (record.getRemovedList().stream().anyMatch(gone -> gone.getCa().equals(machine.getCa()))) {
            throw refusal("This folder's machine has been removed from the party.", "Use a new --folder.");
        }
        for (Member other : members()) {
            if (other.getName().equals(machine.getName()) || isAt(machine, other)) {
                throw refusal(
                        "The member " + other.getName() + " has this machine's "
                                + (isAt(machine, other) ? "address." : "name."),
                        "If this machine replaces it, first run 'morphogen admin remove " + other.getName()
                                + "' on a member.");
            }
        }
        int number = Stream.concat(members().stream(), record.getRemovedList().stream())
                        .mapToInt(Member::getNumber)
                        .max()
                        .orElse(0)
                + 1;
        if (number > MAX_NUMBER) {
            throw refusal(
                    "The party has enrolled " + MAX_NUMBER + " machines, which is the limit.", "Set up a new party.");
        }
        return edit(
                next -> next.addMembers(machine.toBuilder().setNumber(number).setState(Member.State.ENROLLED)));
    }

    private static boolean isAt(Member one, Member other) {
        return one.getHost().equals(other.getHost()) && one.getFirstPort() == other.getFirstPort();
    }

    /** Only a failure's message reaches the caller. */
    private static MorphogenException refusal(String cause, String remedy) {
        return FailureReason.REQUEST_INVALID.because(cause + " " + remedy);
    }

    /** Also voids the member tokens, which that machine may have. If it was the last one in service, another takes its place. */
    Roster without(Member machine) {
        if (!has(machine) && !lacks(machine)) {
            return this;
        }
        Roster next = edit(rest -> rest.clearMembers()
                .addAllMembers(others(machine))
                .addRemoved(machine)
                .clearTokens());
        return next.active().isEmpty() && !next.members().isEmpty()
                ? next.inService(next.members().getFirst())
                : next;
    }

    /** Ends a machine's suspension, or its removal. */
    Roster inService(Member machine) {
        return edit(machine, entry -> {
            if (entry.getState() != Member.State.ACTIVE) {
                entry.setUndrain(entry.getState() != Member.State.ENROLLED).setState(Member.State.ACTIVE);
            }
        });
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "Roster[" + record.getEnsemble() + "." + record.getVersion() + "]";
    }
}
