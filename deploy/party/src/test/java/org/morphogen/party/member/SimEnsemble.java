package org.morphogen.party.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A model of ZooKeeper: elections, quorums and reconfiguration. A write reaches all servers of its quorum at once. */
final class SimEnsemble {

    /** One server with its folder. */
    static final class Server {
        final SimMachine machine;
        SimRecords records = new SimRecords();

        /** The newest layout that it has accepted, or else its guess, whose version is 0. */
        Optional<EnsembleLayout> layout = Optional.empty();

        long version;
        long epoch;
        long zxid;
        boolean hasEpochs;
        OptionalLong isolatedAt = OptionalLong.empty();
        boolean runs;

        /** Whether it trusts the other members' servers, and the roster from which it has their addresses. */
        boolean isConnected;

        Roster started = Rosters.of(0);
        Optional<Quorum> quorum = Optional.empty();

        Server(SimMachine machine) {
            this.machine = machine;
        }

        EnsembleFacts facts() {
            return new EnsembleFacts(
                    version,
                    layout.filter(_ -> version > 0),
                    hasEpochs ? List.of(epoch, epoch) : List.of(),
                    quorum.isPresent() ? epoch << Integer.SIZE : zxid,
                    isolatedAt);
        }

        /** Takes the files of another folder. */
        void copy(Server from) {
            stop();
            records = from.records.copy();
            layout = from.layout;
            version = from.version;
            epoch = from.epoch;
            zxid = from.zxid;
            hasEpochs = from.hasEpochs;
            isolatedAt = from.isolatedAt;
        }

        void found(int ensemble) {
            epoch = (long) ensemble << EnsembleFacts.EPOCH_BITS;
            hasEpochs = true;
            isolatedAt = OptionalLong.empty();
            version = epoch << Integer.SIZE;
            layout = Optional.of(EnsembleLayout.of(List.of(machine.entry), List.of(machine.entry)));
        }

        void stop() {
            runs = false;
            leave();
        }

        void loseFolder() {
            copy(new Server(machine));
        }

        /** What the supervisor leaves of a folder whose records cannot be loaded. */
        void loseRecords() {
            stop();
            records = new SimRecords();
            epoch = 0;
            zxid = 0;
            hasEpochs = false;
        }

        private void leave() {
            quorum.ifPresent(left -> {
                left.servers.remove(this);
                records = records.copy();
            });
            quorum = Optional.empty();
        }

        private Set<Integer> voters() {
            return layout.orElseThrow().voters();
        }

        private boolean lists(Server other) {
            return layout.orElseThrow().servers().containsKey(other.machine.number);
        }
    }

    /** A leader and the servers that follow it. They share one object of records. */
    static final class Quorum {
        final Server leader;
        final List<Server> servers = new ArrayList<>();

        /** The coordinator that holds the party's leadership in these records. */
        Optional<SimLeader> term = Optional.empty();

        Quorum(Server leader) {
            this.leader = leader;
        }

        SimRecords records() {
            return leader.records;
        }

        /** Whether it goes on from an old folder, or among removed machines. Its leader then only follows the chain. */
        boolean isFork() {
            return servers.stream().allMatch(server -> server.machine.isBehind || server.machine.isGone);
        }
    }

    final List<Quorum> quorums = new ArrayList<>();
    private final SimWorld world;

    SimEnsemble(SimWorld world) {
        this.world = world;
    }

    void tick() {
        endBrokenQuorums();
        List<Server> looking = world.machines.stream()
                .map(machine -> machine.zooKeeper)
                .filter(server -> server.runs && server.quorum.isEmpty() && !server.machine.member.waits())
                .toList();
        looking.forEach(this::learnLayout);
        looking.forEach(this::follow);
        looking.forEach(server -> elect(server, looking));
        looking.forEach(this::follow);
        for (Quorum quorum : quorums) {
            long zxid = quorum.leader.zxid + 1;
            quorum.servers.forEach(server -> server.zxid = zxid);
            if (!quorum.isFork()
                    || quorum.servers.containsAll(world.remaining().stream()
                            .map(machine -> machine.zooKeeper)
                            .toList())) {
                quorum.servers.forEach(server -> server.machine.isBehind = false);
            }
        }
    }

    void endBrokenQuorums() {
        List.copyOf(quorums).forEach(this::keep);
    }

    private void keep(Quorum quorum) {
        List.copyOf(quorum.servers).stream()
                .filter(server -> !world.reaches(server.machine, quorum.leader.machine))
                .forEach(Server::leave);
        Set<Integer> voters = quorum.servers.contains(quorum.leader) ? quorum.leader.voters() : Set.of();
        if (!voters.contains(quorum.leader.machine.number) || !isMajority(quorum.servers, voters)) {
            List.copyOf(quorum.servers).forEach(Server::leave);
            quorums.remove(quorum);
            world.tell("ZooKeeper's quorum ends");
        }
    }

    /** Votes carry their sender's layout. */
    private void learnLayout(Server server) {
        for (SimMachine machine : world.machines) {
            Server other = machine.zooKeeper;
            if (other.runs && other.version > server.version && talk(server, other) && other.lists(server)) {
                server.layout = other.layout;
                server.version = other.version;
            }
        }
    }

    private void elect(Server server, List<Server> looking) {
        if (server.quorum.isPresent() || !server.voters().contains(server.machine.number)) {
            return;
        }
        List<Server> votes = looking.stream()
                .filter(other -> other.quorum.isEmpty() && other.version == server.version && talk(server, other))
                .filter(other -> server.voters().contains(other.machine.number))
                .toList();
        if (isMajority(votes, server.voters()) && votes.stream().allMatch(other -> other.zxid <= server.zxid)) {
            Quorum quorum = new Quorum(server);
            server.epoch = votes.stream().mapToLong(other -> other.epoch).max().orElseThrow() + 1;
            world.invariants.elected(server);
            server.zxid = server.epoch << Integer.SIZE;
            server.version = server.version == 0 ? server.zxid : server.version;
            votes.forEach(other -> join(other, quorum));
            quorums.add(quorum);
            server.machine.tell("leads ZooKeeper, with the voters " + server.voters());
        }
    }

    private void follow(Server server) {
        for (Quorum quorum : quorums) {
            if (server.quorum.isEmpty()
                    && server.epoch <= quorum.leader.epoch
                    && server.version <= quorum.leader.version
                    && talk(server, quorum.leader)
                    && quorum.servers.stream().anyMatch(other -> server.lists(other) && talk(server, other))) {
                join(server, quorum);
                server.machine.tell("follows ZooKeeper's leader");
            }
        }
    }

    private void join(Server server, Quorum quorum) {
        world.invariants.joins(server.machine, quorum);
        server.quorum = Optional.of(quorum);
        server.records = quorum.leader.records;
        server.layout = quorum.leader.layout;
        server.version = quorum.leader.version;
        server.epoch = quorum.leader.epoch;
        server.zxid = quorum.leader.zxid;
        server.hasEpochs = true;
        quorum.servers.add(server);
    }

    /** A new connection needs each side's CA in the other's bundle. */
    private boolean talk(Server one, Server other) {
        return one.equals(other) || (calls(one, other) && calls(other, one));
    }

    private boolean calls(Server one, Server other) {
        return one.isConnected
                && world.reaches(one.machine, other.machine)
                && one.machine.member.trusts(other.machine)
                && one.started
                        .withCa(other.machine.entry.getCa())
                        .filter(known -> !Roster.isSamePlace(known, other.machine.member.self()))
                        .isEmpty();
    }

    /** Returns false if too few of the new voters follow. An observer does not count, but a server outside the layout does. */
    boolean reconfigure(Quorum quorum, EnsembleLayout next) {
        Server leader = quorum.leader;
        List<Server> counted = quorum.servers.stream()
                .filter(server -> !leader.lists(server) || leader.voters().contains(server.machine.number))
                .toList();
        if (!isMajority(counted, next.voters())) {
            return false;
        }
        long zxid = leader.zxid + 1;
        for (Server server : quorum.servers) {
            server.layout = Optional.of(next);
            server.version = zxid;
            server.zxid = zxid;
        }
        world.tell("ZooKeeper's servers, and whether they vote: " + next.votes());
        keep(quorum);
        return true;
    }

    private static boolean isMajority(List<Server> servers, Set<Integer> voters) {
        long present = servers.stream()
                .filter(server -> voters.contains(server.machine.number))
                .count();
        return 2 * present > voters.size();
    }
}
