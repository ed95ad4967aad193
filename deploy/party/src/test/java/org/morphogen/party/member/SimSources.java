package org.morphogen.party.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.morphogen.coordinator.upkeep.recovery.Loss;
import org.morphogen.coordinator.upkeep.recovery.Situation;
import org.morphogen.coordinator.upkeep.recovery.WayBack;
import org.morphogen.hash.Bytes32;

/** The snapshots, the backup and the other party of a story. It stands in for the I/O of the coordinator's {@code WaysBack}. */
final class SimSources {

    static final String BACKUP = "the backup";
    static final String OTHER_PARTY = "the other party";
    private static final long MATRIX_BYTES = 10L << 30;

    /** A copy of a snapshot, whose damage shows only when it is verified. */
    record Snapshot(Bytes32 digest, long block, boolean isSound) {}

    /** A way back, and what it yields; nothing if the nodes have the rows. */
    record Remedy(WayBack way, WayBack.Source source, Optional<Snapshot> snapshot) {

        Duration fetchTime() {
            return source.time(MATRIX_BYTES, 0);
        }
    }

    Optional<Snapshot> backup = Optional.empty();
    boolean hasOtherParty;

    /** How many faults keep the backup's store, or the other party, from answering. */
    int backupOutages;

    int otherPartyOutages;

    private final SimWorld world;
    private final Map<Bytes32, Long> blocks = new HashMap<>();

    SimSources(SimWorld world) {
        this.world = world;
    }

    Snapshot snapshot(long block, boolean isSound) {
        Bytes32 digest = SimRecords.digest(blocks.size());
        blocks.put(digest, block);
        return new Snapshot(digest, block, isSound);
    }

    /** Returns what a snapshot's manifest says, which the supervisor restores if it is lost. */
    long blockOf(Bytes32 snapshot) {
        return Objects.requireNonNull(blocks.get(snapshot));
    }

    List<Remedy> list(SimMachine machine, Loss loss, Situation now) {
        List<Remedy> ways = new ArrayList<>();
        if (loss == Loss.BLOCKS && world.canFollow(now.head())) {
            return ways;
        }
        now.wholeKept()
                .filter(_ -> loss == Loss.GENERATION)
                .ifPresent(kept -> ways.add(
                        way("the kept rows", WayBack.Source.KEPT_ROWS, kept.block(), Optional.empty(), false)));
        machine.library.values().stream()
                .filter(own -> !loss.leavesRows() || own.block() > now.head())
                .sorted(Comparator.comparingLong(own -> -own.block()))
                .limit(3)
                .forEach(own -> ways.add(copy(name(own), WayBack.Source.SNAPSHOT, own, false)));
        backup.filter(_ -> !loss.leavesRows())
                .ifPresent(copy -> ways.add(copy(BACKUP, WayBack.Source.BACKUP, copy, backupOutages > 0)));
        ways.add(
                hasOtherParty
                        ? way(
                                OTHER_PARTY,
                                WayBack.Source.OTHER_PARTY,
                                world.chainHead(),
                                Optional.empty(),
                                otherPartyOutages > 0)
                        : new Remedy(
                                WayBack.closed(OTHER_PARTY, "It is not configured."),
                                WayBack.Source.OTHER_PARTY,
                                Optional.empty()));
        return ways;
    }

    static String name(Snapshot own) {
        return "its snapshot " + own.digest().hex().substring(14, 18);
    }

    private Remedy copy(String name, WayBack.Source source, Snapshot copy, boolean isDown) {
        return world.canFollow(copy.block())
                ? way(name, source, copy.block(), Optional.of(copy), isDown)
                : new Remedy(WayBack.closed(name, "The block after it cannot be read."), source, Optional.empty());
    }

    private Remedy way(String name, WayBack.Source source, long block, Optional<Snapshot> copy, boolean isDown) {
        Duration time = source.time(MATRIX_BYTES, world.chainHead() - block);
        return new Remedy(new WayBack(name, time, Optional.of("It is down.").filter(_ -> isDown)), source, copy);
    }

    /** Returns what a download has brought; empty if it has failed. */
    Optional<Snapshot> fetch(Remedy remedy) {
        return switch (remedy.source()) {
            case KEPT_ROWS, SNAPSHOT -> remedy.snapshot();
            case BACKUP -> remedy.snapshot().filter(copy -> copy.isSound() && backupOutages == 0);
            case OTHER_PARTY ->
                otherPartyOutages == 0 ? Optional.of(snapshot(world.chainHead(), true)) : Optional.empty();
        };
    }

    /** Returns the names of the sources that would in truth bring the party on this machine back now. */
    Set<String> usable(SimMachine machine) {
        Set<String> names = new TreeSet<>();
        Predicate<Snapshot> helps = copy -> copy.isSound() && world.canFollow(copy.block());
        machine.library.values().stream().filter(helps).forEach(own -> names.add(name(own)));
        backup.filter(helps).filter(_ -> backupOutages == 0).ifPresent(_ -> names.add(BACKUP));
        if (hasOtherParty && otherPartyOutages == 0) {
            names.add(OTHER_PARTY);
        }
        return names;
    }
}
