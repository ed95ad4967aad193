package org.morphogen.coordinator.health.condition;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.RenewalStatus;
import org.morphogen.settings.ByteSize;

/**
 * Warns of the disks of the nodes and of this coordinator before they are full. What counts is the trend and what the
 * party is going to write, never the share that is used. Not thread-safe.
 */
final class DiskWatch {

    private static final int WARNING_DAYS = 7;
    /** A renewal has the copied rows, the builder's work files and the new snapshot on disk at once. */
    private static final int RENEWAL_SNAPSHOTS = 4;

    private static final String NODE_ADVICE =
            "Free space or enlarge the disk. A node with a full disk cannot apply blocks.";

    private final Map<String, DiskTrend> trends = new HashMap<>();

    private record Disk(String owner, long freeBytes, long neededBytes, String neededFor, String advice) {}

    /** Notes the free space of all disks, and returns at most one warning for each. */
    List<PartyWarning> update(ObservedParty party, DiskSpace space, Instant now) {
        trends.values().removeIf(trend -> trend.isStale(now));
        List<PartyWarning> warnings = new ArrayList<>();
        for (Disk disk : disks(party, space)) {
            DiskTrend trend = trends.computeIfAbsent(disk.owner(), _ -> new DiskTrend());
            trend.note(disk.freeBytes(), now);
            if (trend.daysLeft() < WARNING_DAYS) {
                long days = Math.max(1, (long) Math.ceil(trend.daysLeft()));
                warnings.add(warning(
                        disk, "at the current rate will be full within " + (days == 1 ? "a day" : days + " days")));
            } else if (disk.freeBytes() < disk.neededBytes()) {
                warnings.add(warning(
                        disk,
                        "the next " + disk.neededFor() + " needs about " + new ByteSize(disk.neededBytes()).display()));
            }
        }
        return warnings;
    }

    /** Returns the days until the first disk is full; infinite if none fills. */
    double daysLeft() {
        return trends.values().stream().mapToDouble(DiskTrend::daysLeft).min().orElse(Double.POSITIVE_INFINITY);
    }

    private static List<Disk> disks(ObservedParty party, DiskSpace space) {
        List<NodeStatus> nodes =
                party.statuses().stream().filter(NodeStatus::hasDiskFreeBytes).toList();
        boolean renews = awaitsRenewal(party);
        // With more replicas, a renewal makes its own room. The new chunks may go to any node.
        boolean nodesLackRoom = renews
                && party.replicas() == 1
                && nodes.stream().mapToLong(NodeStatus::getDiskFreeBytes).sum() < space.snapshotBytes();
        long checkpointBytes = party.maintenance().fallbacks().followsChain() ? space.chunkBytes() : 0;
        List<Disk> disks = new ArrayList<>();
        for (NodeStatus node : nodes) {
            long held = node.getGenerationsList().stream()
                    .mapToLong(GenerationStatus::getBytesWanted)
                    .sum();
            disks.add(new Disk(
                    "node " + node.getNodeId(),
                    node.getDiskFreeBytes(),
                    nodesLackRoom ? held : Math.min(held, checkpointBytes),
                    nodesLackRoom ? "renewal" : "checkpoint",
                    NODE_ADVICE));
        }
        long needed = renews ? RENEWAL_SNAPSHOTS * space.snapshotBytes() : 0;
        String advice = "Delete unused snapshots with " + party.supervision().admin("prune")
                + ", lower 'keepBlocks', or enlarge the disk.";
        space.freeBytes()
                .ifPresent(free ->
                        disks.add(new Disk("coordinator " + party.coordinatorId(), free, needed, "renewal", advice)));
        return disks;
    }

    /** While a renewal runs, or a second generation is held, the room for it is already in use. */
    private static boolean awaitsRenewal(ObservedParty party) {
        return party.maintenance().renewal().getPhase() == RenewalStatus.Phase.WAITING
                && party.view().getEarlierCount() == 0
                && party.statuses().stream().allMatch(node -> node.getGenerationsCount() <= 1);
    }

    private static PartyWarning warning(Disk disk, String outlook) {
        return PartyWarning.newBuilder()
                .setKind(PartyWarning.Kind.DISK_FILLING)
                .setSubject(disk.owner())
                .setDescription("The disk of %s has %s free, and %s."
                        .formatted(disk.owner(), new ByteSize(disk.freeBytes()).display(), outlook))
                .setAdvice(disk.advice())
                .build();
    }
}
