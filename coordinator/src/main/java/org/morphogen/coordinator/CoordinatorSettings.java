package org.morphogen.coordinator;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.cluster.membership.Admission;
import org.morphogen.coordinator.cluster.otherparty.OtherPartySettings;
import org.morphogen.coordinator.following.epoch.ChainSettings;
import org.morphogen.coordinator.health.probe.ProbeSettings;
import org.morphogen.coordinator.round.RoundSettings;
import org.morphogen.coordinator.upkeep.backup.BackupSettings;
import org.morphogen.coordinator.upkeep.join.JoinRules;
import org.morphogen.coordinator.upkeep.recovery.RecoverFrom;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.server.zookeeper.NodeRegistration;
import org.morphogen.server.zookeeper.ZooKeeperSettings;
import org.morphogen.settings.DailyHours;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/**
 * Settings of a coordinator.
 *
 * @param party 0 or 1
 * @param coordinatorId unique among the party's coordinators
 * @param listen host:port; port 0 takes any free port
 * @param advertise host:port at which other processes reach this coordinator; by default the listen host and the actual
 *     port
 * @param snapshots directory of snapshot folders
 * @param replicas number of replicas of each chunk, 1 to 8
 * @param zookeeper the party's ZooKeeper servers
 * @param tls this process's certificates
 * @param clients a port of its own for clients
 * @param web a port for web pages
 * @param otherParty how to read the other party's cluster view
 * @param probe the lookups by which this coordinator finds out what clients get
 * @param maxBlockAge the age from which wallets refuse a block; zero for none
 * @param retiredGenerationGrace how long a generation is still answered after the next one is served
 * @param loadTimeout how long a node that loads a generation may make no progress
 * @param admission which nodes get something to hold
 * @param healAfter how long a node may be away, or take no blocks, before others get its chunks
 * @param quietHours when backups and moves that can wait may begin; at any time if empty
 * @param compareEvery pause between two comparisons of the replicas; zero for never
 * @param ethereumNode address of the execution client that blocks come from; may contain a password
 * @param spareEthereumNodes addresses of others, for when that one fails
 * @param accessLists whether blocks are read from their access lists, where they have one
 * @param blockFile recorded blocks to follow; with an execution client too, for as long as the file has newer blocks
 * @param keepBlocks how long what blocks changed is kept, so that a party that was down can catch up; zero for never
 * @param joinToken file with the token that permits a join
 * @param backups where the party is backed up, if it is
 * @param windowEpochs number of epochs that clients can query, the head included; at least 2
 * @param rounds whether the party takes rounds
 * @param httpListen host:port for monitoring; port 0 takes any free port
 */
public record CoordinatorSettings(
        @Setting("0 or 1: the party that this process belongs to.")
        int party,

        @Setting("Name of this coordinator, unique in its party.")
        String coordinatorId,

        @Setting("Address to listen on; port 0 takes any free port.")
        Endpoint listen,

        @Setting("Address at which others reach this coordinator, if it differs from listen.")
        Optional<Endpoint> advertise,

        @Setting("Directory of snapshot folders.") Path snapshots,

        @Setting(value = "Number of nodes that hold each chunk.", byDefault = "2")
        int replicas,

        ZooKeeperSettings zookeeper,

        TlsSettings tls,

        Optional<ClientListenerSettings> clients,

        Optional<WebSocketSettings> web,

        Optional<OtherPartySettings> otherParty,
        ProbeSettings probe,

        @Setting(
                value = "This party is DOWN once the newest block that both parties have is this old, since wallets"
                        + " refuse that block. Only with ethereumNode; 0 for an idle test chain.",
                byDefault = "2min")
        Duration maxBlockAge,

        @Setting(
                value = "How long the party still answers a generation after it has switched to the next one, for"
                        + " clients whose other party has not switched yet. With otherParty, longer while needed.",
                byDefault = "1h")
        Duration retiredGenerationGrace,

        @Setting(
                value = "How long a node may make no progress loading a new generation before others replace it. There"
                        + " is no limit while rows keep arriving.",
                byDefault = "10min")
        Duration loadTimeout,

        @Setting(
                value = "Which nodes are assigned chunks: any that registers, or those that 'morphogen admin approve'"
                        + " has named and whose certificates have their nodeId.",
                byDefault = "any")
        Admission admission,

        @Setting(
                value = "How long a node may be down, or fail to apply blocks, before others take over its chunks.",
                byDefault = "15min")
        Duration healAfter,

        @Setting("Time of day, in UTC, when backups begin and new nodes get their share, such as 01:00-05:00; any time"
                + " if absent. Lost replicas are replaced at once.")
        Optional<DailyHours> quietHours,

        @Setting(
                value =
                        "How often the replicas' rows are compared, by 8 lookups of random rows; 0 for never, and for no self-tests of nodes. With otherParty,"
                                + " both parties are compared too, once in 60 times.",
                byDefault = "1min")
        Duration compareEvery,

        @Setting(
                secret = true,
                value = "Address of the execution client that blocks come from; 'morphogen check' tests it. Without it"
                        + " and blockFile, the party stays at the snapshot's block.")
        Optional<String> ethereumNode,

        @Setting(
                secret = true,
                value = "Addresses of further execution clients, used in turn when the one in use fails.",
                byDefault = "[]")
        List<String> spareEthereumNodes,

        @Setting(
                value = "Whether blocks that have an access list (EIP-7928) are read from it. If not, all are traced.",
                byDefault = "true")
        boolean accessLists,

        @Setting(
                "File of recorded blocks, as 'morphogen record' writes it. With ethereumNode too, the party takes the blocks that the"
                        + " file has from there, and later ones from the execution client.")
        Optional<Path> blockFile,

        @Setting(
                value = "How long this coordinator keeps what each block changed, beside the snapshots, so that a"
                        + " party can catch up with more blocks than execution clients trace; 0 for never."
                        + " Mainnet takes about 0.6 GB a day at 60 million gas.",
                byDefault = "30d")
        Duration keepBlocks,

        @Setting("File with the token that lets a new party fetch this one's rows; none can join if absent."
                + " With it, generations are renewed even without otherParty.")
        Optional<Path> joinToken,

        Optional<BackupSettings> backups,

        @Setting(
                value = "Epochs that clients can query, the head included; at most what nodes keep.",
                byDefault = "128")
        int windowEpochs,

        RoundSettings rounds,

        @Setting("Address for the status page, health checks and metrics over plain HTTP; none if absent.")
        Optional<Endpoint> httpListen,

        @Setting("Set by 'morphogen party' to its admin.yaml, so that advice leaves out what the party does by itself.")
        Optional<Path> supervisedBy,

        @Setting(
                value =
                        "How long a party with room for one generation puts off its renewal for another party that does not answer. Keep it well below keepBlocks.",
                byDefault = "2d")
        Duration renewAloneAfter,

        @Setting(
                value = "What the leader recovers lost rows and records from by itself: any source; the party's own"
                        + " nodes, snapshots and backups; or none.",
                byDefault = "any")
        RecoverFrom recoverFrom,

        @Setting("File with the other party's join token, so that this party can rejoin it after a loss.")
        Optional<Path> otherJoinToken)
        implements ListenerSettings {

    private static final int MAX_REPLICAS = 8;
    private static final Duration LONGEST_KEPT = Duration.ofDays(3650);

    public CoordinatorSettings {
        require(party == 0 || party == 1, "party: " + party + " is neither 0 nor 1");
        NodeRegistration.requireId(coordinatorId);
        require(replicas >= 1 && replicas <= MAX_REPLICAS, "replicas: must be between 1 and " + MAX_REPLICAS);
        require(
                advertise.isPresent() || !listen.isWildcard(),
                "advertise: needed, because others cannot reach " + listen.host());
        require(
                advertise.isEmpty() || advertise.get().port() > 0,
                "advertise: port 0 cannot be reached; set the actual port");
        require(!retiredGenerationGrace.isNegative(), "retiredGenerationGrace: must not be negative");
        require(!maxBlockAge.isNegative(), "maxBlockAge: must not be negative");
        require(loadTimeout.isPositive(), "loadTimeout: must be positive");
        require(renewAloneAfter.isPositive(), "renewAloneAfter: must be positive");
        require(healAfter.isPositive(), "healAfter: must be positive");
        require(!compareEvery.isNegative(), "compareEvery: must not be negative");
        require(
                !rounds.isOn() || rounds.token().isPresent() || (tls.isEmpty() && clients.isEmpty()),
                "rounds.token: needed beyond plain-text loopback, or anyone could start and end rounds");
        require(keepBlocks.compareTo(LONGEST_KEPT) <= 0, "keepBlocks: must be at most " + LONGEST_KEPT.toDays() + "d");
        require(
                joinToken.isEmpty() || ethereumNode.isEmpty() || keepBlocks.compareTo(JoinRules.MIN_KEEP_BLOCKS) >= 0,
                "keepBlocks: must be at least " + JoinRules.MIN_KEEP_BLOCKS.toDays()
                        + "d with joinToken, since a party that joins catches up from these blocks");
        spareEthereumNodes = List.copyOf(spareEthereumNodes);
        new ChainSettings(ethereumNode, spareEthereumNodes, accessLists, blockFile, windowEpochs);
    }

    /** Returns where blocks come from. */
    public ChainSettings chain() {
        return new ChainSettings(ethereumNode, spareEthereumNodes, accessLists, blockFile, windowEpochs);
    }

    /** Returns the file in which a coordinator with this id keeps the last view. */
    Path lastViewFile(String id) {
        return snapshots.resolve(".last-view-" + party + "-" + id);
    }

    Path loadHistoryFile() {
        return snapshots.resolve(".load-" + party + "-" + coordinatorId);
    }

    /** Returns the folder in which a coordinator with this id keeps its block archive. */
    Path archiveFolder(String id) {
        return snapshots.resolve(".blocks-" + id);
    }

    /** Returns the folder in which this coordinator keeps change lists. */
    Path changeListFolder() {
        return snapshots.resolve(".change-lists-" + party + "-" + coordinatorId);
    }

    /** Returns the folder of the snapshot that this coordinator saves for a join. */
    Path joinFolder() {
        return snapshots.resolve(".join-" + party + "-" + coordinatorId);
    }

    /** Returns the folder in which this coordinator fetches a snapshot to recover from. */
    Path recoveryFolder() {
        return snapshots.resolve(".recovery-" + party + "-" + coordinatorId);
    }

    /** Returns whether a coordinator with this id has stored something beside the snapshots. */
    public boolean hasFilesOf(String id) {
        return Files.exists(lastViewFile(id)) || Files.exists(archiveFolder(id));
    }

    /** Whether backups, and moves that can wait, may begin now. */
    boolean isQuiet() {
        return quietHours.map(hours -> hours.include(Instant.now())).orElse(true);
    }

    /** Returns a text without the address of the execution client, which may contain a password. */
    @Override
    public String toString() {
        return "CoordinatorSettings[" + coordinatorId + " of party " + party + "]";
    }

    private static void require(boolean valid, String problem) {
        if (!valid) {
            throw new IllegalArgumentException(problem);
        }
    }
}
