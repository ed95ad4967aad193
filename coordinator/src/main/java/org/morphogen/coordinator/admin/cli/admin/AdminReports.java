package org.morphogen.coordinator.admin.cli.admin;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.morphogen.protocol.v1.AdoptResponse;
import org.morphogen.protocol.v1.CatchUp;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.CoordinatorInfo;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.RenewalStatus;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.SilentReplica;
import org.morphogen.protocol.v1.StagedGeneration;
import org.morphogen.server.cluster.CatchUpText;
import org.morphogen.server.cluster.LookupVerdict;
import org.morphogen.server.cluster.RecoveryText;

/**
 * The JSON documents that the {@code admin} commands print. Their field names are stable: fields are added, never
 * renamed.
 */
final class AdminReports {
    private AdminReports() {}

    /**
     * The report of {@code admin status}. {@code leader} and {@code leaderEndpoint} are empty while no leader is known;
     * {@code generation}, {@code snapshotDigest}, {@code blockNumber}, {@code blockHash}, {@code stateRoot},
     * {@code epoch} and {@code oldestEpoch} are 0 or empty while {@code state} is NOTHING_PUBLISHED. {@code staged} has
     * one entry while a generation is being published, and {@code renewal} while the next one is due or planned; {@code earlier} has the earlier generations that are still
     * answered. {@code bytesComing} is what nodes still have to load or to copy, and {@code minutesLeft} how long that
     * takes; 0 while that is not known. {@code lookups} is {@code canLookUp} as a sentence, with its reason.
     * {@code names} and {@code webNames} are where clients and browsers reach a party with several coordinators.
     */
    record Status(
            int party,
            PartyCondition.State state,
            List<ProblemLine> problems,
            List<WarningLine> warnings,
            String coordinator,
            String leader,
            String leaderEndpoint,
            long term,
            long viewVersion,
            long generation,
            String snapshotDigest,
            long blockNumber,
            String blockHash,
            String stateRoot,
            long epoch,
            long oldestEpoch,
            List<ShardLine> shards,
            List<StagedLine> staged,
            List<EarlierLine> earlier,
            List<RenewalLine> renewal,
            long bytesComing,
            int minutesLeft,
            boolean canLookUp,
            String lookups,
            List<CoordinatorLine> coordinators,
            List<CatchUpLine> catchingUp,
            String recovering,
            List<String> names,
            List<String> webNames,
            List<String> engines,
            Map<String, Long> damagedChunks,
            Map<String, Long> parityRepairs) {

        static Status of(PartyStatus status) {
            ServedGeneration serving = status.getView().getServing();
            EpochBinding head = serving.getHead();
            return new Status(
                    status.getParty(),
                    status.getCondition().getState(),
                    status.getCondition().getProblemsList().stream()
                            .map(ProblemLine::of)
                            .toList(),
                    status.getCondition().getWarningsList().stream()
                            .map(WarningLine::of)
                            .toList(),
                    status.getCoordinatorId(),
                    status.getLeaderId(),
                    status.getLeaderEndpoint(),
                    status.getTerm(),
                    status.getView().getVersion(),
                    serving.getGeneration(),
                    hex(serving.getSnapshotDigest()),
                    head.getBlockNumber(),
                    hash(head.getBlockHash()),
                    hash(head.getStateRoot()),
                    head.getEpoch(),
                    serving.getWindowCount() == 0 ? 0 : serving.getWindow(0).getEpoch(),
                    serving.getShardsList().stream()
                            .map(shard ->
                                    ShardLine.of(shard, status.getCondition().getSilentList()))
                            .toList(),
                    status.hasStaged() ? List.of(StagedLine.of(status.getStaged())) : List.of(),
                    status.getView().getEarlierList().stream()
                            .map(earlier -> EarlierLine.of(
                                    earlier,
                                    stalled(status, earlier),
                                    status.getNeededOrDefault(earlier.getGeneration(), "")))
                            .toList(),
                    status.hasRenewal() ? List.of(RenewalLine.of(status.getRenewal())) : List.of(),
                    status.getCondition().getBytesComing(),
                    status.getCondition().getMinutesLeft(),
                    LookupVerdict.isYes(status.getCondition()),
                    LookupVerdict.text(status),
                    status.getCoordinatorsList().stream()
                            .map(CoordinatorLine::of)
                            .toList(),
                    status.getCondition().getCatchUpsList().stream()
                            .map(CatchUpLine::of)
                            .toList(),
                    RecoveryText.of(status.getCondition().getRecovery()),
                    status.getView().getCoordinatorsList(),
                    status.getView().getWebCoordinatorsList(),
                    status.getEnginesList(),
                    new TreeMap<>(status.getDamagedChunksMap()),
                    new TreeMap<>(status.getParityRepairsMap()));
        }

        /**
         * Returns why a generation does not follow the chain; empty if it does. Prefers the coordinator's full reason
         * to the short one in the view that clients see.
         */
        private static String stalled(PartyStatus status, ServedGeneration generation) {
            return status.getStalledOrDefault(generation.getGeneration(), generation.getStalled());
        }
    }

    /**
     * A problem of the party, in {@link Status}. {@code since} is the time at which it began, in UTC in ISO 8601
     * format, or empty. {@code code} is the reason of HEAD_STALLED. {@code causedBy} is the kind of the problem that this one
     * follows from, or empty.
     */
    record ProblemLine(
            Problem.Kind kind,
            String subject,
            String since,
            String description,
            String advice,
            String code,
            String machine,
            String causedBy) {
        static ProblemLine of(Problem problem) {
            return new ProblemLine(
                    problem.getKind(),
                    problem.getSubject(),
                    problem.getSince() == 0
                            ? ""
                            : Instant.ofEpochSecond(problem.getSince()).toString(),
                    problem.getDescription(),
                    problem.getAdvice(),
                    problem.getCode(),
                    problem.getMachine(),
                    problem.getCausedByValue() == 0 ? "" : problem.getCausedBy().name());
        }

        /** Returns the problem as lines of text. */
        String text() {
            return "problem      %s%s\n             %s\n             %s"
                    .formatted(kind, since.isEmpty() ? "" : " since " + since, description, advice);
        }
    }

    /** A warning, in {@link Status}. It changes neither the state nor the exit code. */
    record WarningLine(PartyWarning.Kind kind, String subject, String description, String advice) {
        static WarningLine of(PartyWarning warning) {
            return new WarningLine(
                    warning.getKind(), warning.getSubject(), warning.getDescription(), warning.getAdvice());
        }

        /** Returns the warning as lines of text. */
        String text() {
            return "warning      %s\n             %s\n             %s".formatted(kind, description, advice);
        }
    }

    /**
     * A generation that is being published, in {@link Status}. Its block and epoch are 0 until it catches up with the
     * chain.
     */
    record StagedLine(
            long generation,
            String snapshot,
            String phase,
            int chunksReady,
            int chunksWanted,
            long blockNumber,
            long epoch,
            String stalled) {
        static StagedLine of(StagedGeneration staged) {
            return new StagedLine(
                    staged.getGeneration(),
                    staged.getSnapshot(),
                    staged.getPhase().name(),
                    staged.getChunksReady(),
                    staged.getChunksWanted(),
                    staged.getHead().getBlockNumber(),
                    staged.getHead().getEpoch(),
                    staged.getStalled());
        }
    }

    /**
     * How far the coordinator that answered is with the next generation, in {@link Status}. {@code percent} is of the
     * {@code step}; {@code problem} is empty while it goes on.
     */
    record RenewalLine(
            long blockNumber, String phase, String step, int percent, String problem, long expectedBlockNumber) {
        static RenewalLine of(RenewalStatus renewal) {
            return new RenewalLine(
                    renewal.getBlock(),
                    renewal.getPhase().name(),
                    renewal.getStep(),
                    renewal.getPercent(),
                    renewal.getProblem(),
                    renewal.getExpectedBlock());
        }
    }

    /**
     * A generation that was served before and is still answered, in {@link Status}. {@code needed} is the reason why
     * clients may still need it; empty if it can be retired.
     */
    record EarlierLine(long generation, long blockNumber, long epoch, String stalled, String needed) {
        static EarlierLine of(ServedGeneration earlier, String stalled, String needed) {
            return new EarlierLine(
                    earlier.getGeneration(),
                    earlier.getHead().getBlockNumber(),
                    earlier.getHead().getEpoch(),
                    stalled,
                    needed);
        }
    }

    /** A generation that is catching up, in {@link Status}; {@code minutesLeft} is 0 while that is not known. */
    record CatchUpLine(
            long generation, long blockNumber, long targetBlock, int percent, int minutesLeft, String description) {

        static CatchUpLine of(CatchUp progress) {
            return new CatchUpLine(
                    progress.getGeneration(),
                    progress.getBlock(),
                    progress.getTargetBlock(),
                    progress.getPercent(),
                    progress.getMinutesLeft(),
                    CatchUpText.of(progress));
        }
    }

    /** A running coordinator, in {@link Status}. */
    record CoordinatorLine(String coordinator, String endpoint, String version) {
        static CoordinatorLine of(CoordinatorInfo info) {
            return new CoordinatorLine(info.getCoordinatorId(), info.getEndpoint(), info.getVersion());
        }
    }

    /** A shard of the served generation, in {@link Status}. */
    record ShardLine(int id, int chunks, List<ReplicaLine> replicas) {
        static ShardLine of(Shard shard, List<SilentReplica> silent) {
            int chunks = shard.getChunksList().stream()
                    .flatMap(way -> way.getRangesList().stream())
                    .mapToInt(ChunkRange::getCount)
                    .sum();
            return new ShardLine(
                    shard.getId(),
                    chunks,
                    shard.getReplicasList().stream()
                            .map(replica -> ReplicaLine.of(replica, problem(shard, replica, silent)))
                            .toList());
        }

        private static String problem(Shard shard, Replica replica, List<SilentReplica> silent) {
            return silent.stream()
                    .filter(one ->
                            one.getShard() == shard.getId() && one.getNodeId().equals(replica.getNodeId()))
                    .map(SilentReplica::getProblem)
                    .findFirst()
                    .orElse(replica.getReady() ? "" : "not ready");
        }

        long ready() {
            return replicas.stream().filter(ReplicaLine::ready).count();
        }
    }

    /**
     * A node that holds a shard, in {@link ShardLine}. {@code ready} is whether it answers lookups now, and
     * {@code problem} why it does not.
     */
    record ReplicaLine(String node, String endpoint, boolean ready, String problem) {
        static ReplicaLine of(Replica replica, String problem) {
            return new ReplicaLine(replica.getNodeId(), replica.getEndpoint(), problem.isEmpty(), problem);
        }
    }

    /** One shard node in the report of {@code admin nodes}, which is a list of them. */
    record Node(
            String node,
            String endpoint,
            boolean alive,
            String state,
            String engine,
            long memoryLimitBytes,
            long memoryUsedBytes,
            int chunksWanted,
            int chunksReady,
            String problem,
            String version) {

        static Node of(NodeInfo info) {
            return new Node(
                    info.getNodeId(),
                    info.getEndpoint(),
                    info.getAlive(),
                    info.getState().name(),
                    info.getEngine(),
                    info.getMemoryLimitBytes(),
                    info.getMemoryUsedBytes(),
                    info.getChunksWanted(),
                    info.getChunksReady(),
                    info.getProblem(),
                    info.getVersion());
        }
    }

    /** One generation in the report of {@code admin generations}, which is a list of them. */
    record Generation(
            long generation,
            String state,
            String snapshot,
            String snapshotDigest,
            long blockNumber,
            String blockHash,
            String stateRoot,
            String problem) {

        static Generation of(GenerationInfo info) {
            return new Generation(
                    info.getGeneration(),
                    info.getState().name(),
                    info.getSnapshot(),
                    hex(info.getSnapshotDigest()),
                    info.getBaseEpoch().getBlockNumber(),
                    hash(info.getBaseEpoch().getBlockHash()),
                    hash(info.getBaseEpoch().getStateRoot()),
                    info.getProblem());
        }
    }

    /** The report of {@code admin publish}. {@code changed} is false if the snapshot was served already. */
    record Published(String snapshot, long generation, boolean changed, String note) {}

    /** The report of {@code admin adopt}: the served generation, and the nodes from which the records were rebuilt. */
    record Adopted(String clusterId, long generation, String snapshot, long blockNumber, List<String> nodes) {
        static Adopted of(AdoptResponse response) {
            return new Adopted(
                    response.getClusterId(),
                    response.getServing().getGeneration(),
                    response.getServing().getSnapshot(),
                    response.getHead().getBlockNumber(),
                    response.getNodesList());
        }
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static String hash(ByteString bytes) {
        return bytes.isEmpty() ? "" : "0x" + hex(bytes);
    }
}
