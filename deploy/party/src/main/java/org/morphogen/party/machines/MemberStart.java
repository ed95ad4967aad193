package org.morphogen.party.machines;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.NodeSettings;
import org.morphogen.party.member.Enrolment;
import org.morphogen.party.member.LocalMember;
import org.morphogen.party.member.MemberFiles;
import org.morphogen.party.member.MemberToken;
import org.morphogen.party.member.Roster;
import org.morphogen.party.servers.PartySettings;
import org.morphogen.party.settings.ChainCheck;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.settings.PartyRecord;
import org.morphogen.party.settings.PrivatePorts;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.protocol.v1.SharedOptions;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;

/** The steps that a start adds for a party with members. Only {@link #complete} changes anything at the party. */
public final class MemberStart {

    private final PartyOptions options;
    private final PartyFolder folder;
    private final Optional<MemberToken> token;

    private Optional<Enrolment> enrolment = Optional.empty();
    private Member machine;
    private boolean isFirst = true;
    private boolean inherits;
    private boolean founds;
    private long rowBytes;

    /** Reads the token if this machine needs one, and touches nothing. */
    public MemberStart(PartyOptions options, PartyFolder folder) throws IOException {
        this.options = options;
        this.folder = folder;
        boolean enrols = options.memberOf().isPresent() && !folder.member().isMember();
        if (enrols && folder.isSetUp()) {
            throw FailureReason.SETTINGS_INVALID
                    .because(folder.root() + " has a party of its own, or a copy of one.")
                    .advising("A further machine starts empty: use a new --folder.");
        }
        this.token = enrols
                ? Optional.of(MemberToken.read(options.memberTokenFile()
                        .orElseThrow(() -> FailureReason.SETTINGS_INVALID
                                .because("--member-of needs --member-token-file.")
                                .advising("Make a token with 'morphogen admin token' on that machine."))))
                : Optional.empty();
        this.machine = Member.newBuilder()
                .setName(options.name().toString())
                .setHost(options.memberAddress().orElse(""))
                .setFirstPort(options.ports().first())
                .build();
    }

    /** Whether this machine's rows come from the party's other machines, or are there already. */
    public boolean needsNoSnapshot() {
        return token.isPresent() || folder.member().isMember();
    }

    /** Whether this machine has built or fetched the party's first snapshot. */
    public boolean isFirst() {
        return isFirst;
    }

    /** Returns the size of the party's state as the roster has it; 0 if there is none. */
    public long rowBytes() {
        return rowBytes;
    }

    /** Finds the mistakes that it can, takes over the first machine's options, and returns the record that this start has. */
    public PartyRecord prepare(PartyRecord last) throws IOException, InterruptedException {
        PartyRecord record = last;
        if (token.isPresent()) {
            record = askParty(token.get());
        } else if (folder.member().isMember()) {
            recognize(folder.member().read());
        } else {
            founds = true;
        }
        if (options.isPublic() && options.executionClients().isEmpty()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("A public party must follow a chain.")
                    .advising("Specify your execution client with --ethereum-node.");
        }
        LocalMember.requirePorts(machine);
        return record;
    }

    private PartyRecord askParty(MemberToken secret) throws IOException, InterruptedException {
        Enrolment begun = new Enrolment(secret, options.memberOf().orElseThrow(), folder.run(), InstantSource.system());
        Roster roster = begun.describe();
        enrolment = Optional.of(begun);
        isFirst = false;
        if (machine.getHost().isEmpty()) {
            machine = machine.toBuilder().setHost(begun.ownHost()).build();
        }
        inherit(roster);
        String chain = roster.record().getChain();
        if (!chain.isEmpty() && !new ChainCheck(options, _ -> {}).reaches(chain)) {
            throw FailureReason.SETTINGS_INVALID
                    .because("This machine reaches no execution client of chain " + chain + ".")
                    .advising("Let it reach the first machine's, or name another with --ethereum-node.");
        }
        return new PartyRecord(roster.record().getParty(), false, chain, 0, PartyRecord.NO_ENGINE, false);
    }

    private void recognize(Roster roster) throws IOException {
        Member known = LocalMember.entryOf(folder.member());
        if (machine.getHost().isEmpty()) {
            machine = machine.toBuilder().setHost(known.getHost()).build();
        }
        options.memberOf().ifPresent(party -> requireParty(roster, party));
        founds = !machine.getName().equals(known.getName())
                || !machine.getHost().equals(known.getHost())
                || machine.getFirstPort() != known.getFirstPort();
        boolean mayMove = roster.members().size() == 1 && options.memberOf().isEmpty();
        if ((founds && !mayMove) || (!founds && isElsewhere(known.getHost()))) {
            throw FailureReason.SETTINGS_INVALID
                    .because("%s belongs to the member %s at %s, with --private-ports %d. It may be a copy."
                            .formatted(folder.root(), known.getName(), known.getHost(), known.getFirstPort()))
                    .advising(
                            mayMove
                                    ? "If that machine's address has changed, give the new one with --member-address."
                                    : "To add or move a machine, start it with a new --folder and a member token.");
        }
        rowBytes = roster.record().getRowBytes();
        isFirst = known.getNumber() == 1;
        if (options.memberOf().isPresent() || !roster.members().getFirst().equals(known)) {
            inherit(roster);
        }
    }

    private void requireParty(Roster roster, PartyName party) {
        Set<String> named = Set.copyOf(List.of(party.toString().split(",", -1)));
        if (Stream.concat(roster.members().stream(), roster.record().getRemovedList().stream())
                .noneMatch(member -> named.contains(member.getName()))) {
            throw FailureReason.SETTINGS_INVALID
                    .because(folder.root() + " belongs to the party " + roster.name() + ", not to " + party + ".")
                    .advising("Correct --member-of, or use a new --folder.");
        }
    }

    private static boolean isElsewhere(String host) throws IOException {
        try {
            InetAddress address = InetAddress.getByName(host);
            return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null;
        } catch (UnknownHostException _) {
            return false;
        }
    }

    private void inherit(Roster roster) {
        inherits = true;
        rowBytes = roster.record().getRowBytes();
        SharedOptions first = roster.record().getOptions();
        List<String> usable = first.getEthereumNodesList().stream()
                .filter(url -> new Endpoint(machine.getHost(), 0).isLoopback() || !isOnLoopback(url))
                .toList();
        options.inherit(first.toBuilder()
                .clearEthereumNodes()
                .addAllEthereumNodes(usable)
                .build());
        if (options.ethereumNodes().isEmpty() && first.getEthereumNodesCount() > 0) {
            throw FailureReason.SETTINGS_INVALID
                    .because(
                            "The party's execution client is on its first machine's loopback, which this machine cannot reach.")
                    .advising("Add --ethereum-node. Only a client on another machine outlasts the first one.");
        }
    }

    private static boolean isOnLoopback(String url) {
        String host = Objects.requireNonNullElse(URI.create(url).getHost(), "localhost");
        return new Endpoint(host.replaceAll("[\\[\\]]", ""), 0).isLoopback();
    }

    /** Makes this machine a member, unless it is one. The folder has its record by now. */
    public LocalMember complete() throws IOException {
        MemberFiles files = folder.memberFiles();
        if (enrolment.isPresent()) {
            enrolment.get().complete(machine, files);
        } else if (founds) {
            PartyRecord record = folder.read();
            LocalMember.found(
                    files,
                    machine,
                    RosterRecord.newBuilder()
                            .setParty(record.party())
                            .setChain(record.chain())
                            .setOptions(options.shared())
                            .setRowBytes(folder.snapshotBytes())
                            .setPublished(record.published())
                            .build());
        }
        return new LocalMember(files, options.ports().of(PrivatePorts.Port.ZOOKEEPER));
    }

    /** Returns the change that puts this machine's settings into the roster. */
    public UnaryOperator<Roster> ownChanges(Member self) {
        long room = SettingsFile.load(PartySettings.file(folder.run(), PartySettings.NODE), NodeSettings.class)
                .memory()
                .bytes();
        int replicas = options.sets("coordinator.replicas")
                ? SettingsFile.load(
                                PartySettings.file(folder.run(), PartySettings.COORDINATOR), CoordinatorSettings.class)
                        .replicas()
                : 0;
        SharedOptions shared = options.shared();
        return roster -> roster.edit(self, entry -> entry.setRoomBytes(room).setReplicas(replicas))
                .edit(next -> next.setOptions(inherits ? next.getOptions() : shared));
    }
}
