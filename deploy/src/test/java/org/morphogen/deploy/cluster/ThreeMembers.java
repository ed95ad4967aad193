package org.morphogen.deploy.cluster;

import static org.morphogen.deploy.cluster.MemberHosts.FIRST;
import static org.morphogen.deploy.cluster.MemberHosts.SECOND;
import static org.morphogen.deploy.cluster.MemberHosts.THIRD;

import java.nio.file.Path;
import java.util.List;

/** Three members with two replicas and the other party, which a gateway and clients in both languages read throughout. */
record ThreeMembers(MemberHosts hosts, GatewayReader wallet, ClusterReaders readers) {
    static final List<String> ALL = List.of(FIRST, SECOND, THIRD);
    static final String ANY_ONE = "It survives the loss of any one machine";

    /** Starts the first machine, the other party and the gateway, and adds the second machine. */
    static ThreeMembers startTwo(Path folder) throws Exception {
        MemberHosts hosts = new MemberHosts(folder);
        hosts.start(FIRST, MemberHosts.firstCommand() + " --state " + hosts.chain.genesis)
                .awaitOutput("waiting for the other party");
        hosts.giveToken(hosts.file(FIRST, "member-token"), SECOND);
        hosts.start(SECOND, MemberHosts.memberCommand(SECOND, FIRST));
        GatewayReader wallet = hosts.startOtherPartyAndWallet();
        hosts.awaitMachines("It survives", FIRST, SECOND);
        return new ThreeMembers(hosts, wallet, hosts.readers());
    }

    /** Adds the third machine, and starts the clients: lasting ones with the first name, and new ones with the list. */
    void addThird() throws Exception {
        hosts.giveToken(hosts.file(FIRST, "member-token"), THIRD);
        hosts.start(THIRD, MemberHosts.memberCommand(THIRD, FIRST));
        hosts.awaitMachines(ANY_ONE, FIRST, SECOND, THIRD);
        readers.start("lasting", FIRST);
        readers.start("new", String.join(",", ALL));
        var _ = readers.awaitFresh();
    }

    /** Waits until all three are up with their rows, and every reader has a fresh answer. */
    void awaitSound() {
        hosts.awaitMachines(ANY_ONE, FIRST, SECOND, THIRD);
        wallet.awaitFresh();
        var _ = readers.awaitFresh();
    }

    /** Runs {@code morphogen admin} on a machine, and returns its output whether it succeeds or not. */
    String admin(String machine, String arguments) throws Exception {
        return hosts.machine(machine).paste("morphogen admin " + arguments + " || true");
    }

    /** Compares every answer so far with geth's, and both parties' rows. */
    void requireNoWrongAnswer() {
        System.out.println("gateway: " + wallet.requireNoWrongAnswer() + " right answers");
        System.out.println("clients: " + readers.requireNoWrongAnswer());
        hosts.requireEqualDigests(SECOND);
    }
}
