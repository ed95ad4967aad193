package org.morphogen.party.machines;

import java.io.IOException;
import java.net.URI;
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
import org.morphogen.party.member.LocalAddresses;
import org.morphogen.party.member.LocalMember;
import org.morphogen.party.member.MemberEntry;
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

/** How this machine takes its place in the roster at one start. Only {@link #complete} changes anything at the party. Immutable. */
public final class MemberStart {

    private final PartyOptions options;
    private final PartyFolder folder;
    private final PartyRecord record;
    private final Roster known;
    private final Member machine;
    private final Completion completion;

    private interface Completion {
        LocalMember run(MemberStart start) throws IOException;
    }

    /** {@code known} is the roster before this start, which is empty for a new one. */
    private MemberStart(
            PartyOptions options,
            PartyFolder folder,
            PartyRecord record,
            Roster known,
            Member machine,
            Completion completion) {
        this.options = options;
        this.folder = folder;
        this.record = record;
        this.known = known;
        this.machine = machine;
        this.completion = completion;
    }

    /** Reads the token if this machine needs one to enrol, and touches nothing. */
    public static Optional<MemberToken> token(PartyOptions options, PartyFolder folder) throws IOException {
        if (options.memberOf().isEmpty() || folder.member().isMember()) {
            return Optional.empty();
        }
        if (folder.isSetUp()) {
            throw FailureReason.SETTINGS_INVALID
                    .because(folder.root() + " has a party of its own, or a copy of one.")
                    .advising("A further machine starts empty: use a new --folder.");
        }
        return Optional.of(MemberToken.read(options.memberTokenFile()
                .orElseThrow(() -> FailureReason.SETTINGS_INVALID
                        .because("--member-of needs --member-token-file.")
                        .advising("Make a token with 'morphogen admin token' on that machine."))));
    }

    /** Finds the mistakes that it can, and has {@code options} take over those of the first machine. */
    public static MemberStart prepare(PartyOptions options, PartyFolder folder, Optional<MemberToken> token)
            throws IOException, InterruptedException {
        Roster none = new Roster(RosterRecord.getDefaultInstance());
        if (!options.hasMembers()) {
            return new MemberStart(
                    options, folder, folder.read(), none, options.onLoopback(), MemberStart::stayOnLoopback);
        }
        MemberStart start = token.isPresent()
                ? enrolling(options, folder, token.get())
                : folder.member().isMember()
                        ? returning(options, folder)
                        : new MemberStart(
                                options,
                                folder,
                                folder.read(),
                                none,
                                entry(options, "").setNumber(1).build(),
                                MemberStart::found);
        if (start.inherits()) {
            start.inherit();
        }
        if (token.isPresent()) {
            start.requireChain();
        }
        MemberEntry.requirePorts(start.machine);
        if (token.isEmpty() && !folder.member().isMember()) {
            MemberEntry.requireUnexpected(start.machine);
        }
        return start;
    }

    private static Member.Builder entry(PartyOptions options, String defaultHost) {
        return Member.newBuilder()
                .setName(options.name().toString())
                .setHost(options.memberAddress().orElse(defaultHost))
                .setFirstPort(options.ports().first())
                .setMapped(options.memberNat());
    }

    /** Returns the record that this start has. */
    public PartyRecord record() {
        return record;
    }

    /** Whether this machine has built or fetched the party's first snapshot. */
    public boolean isFirst() {
        return machine.getNumber() == 1;
    }

    /** Returns the size of the party's state as the roster has it; 0 if it has none. */
    public long rowBytes() {
        return known.record().getRowBytes();
    }

    private boolean inherits() {
        return options.memberOf().isPresent()
                || known.members().stream().limit(1).anyMatch(first -> first.getNumber() != machine.getNumber());
    }

    private static MemberStart enrolling(PartyOptions options, PartyFolder folder, MemberToken secret)
            throws IOException {
        Enrolment enrolment =
                new Enrolment(secret, options.memberOf().orElseThrow(), folder.run(), InstantSource.system());
        Roster roster = enrolment.describe();
        Member machine = entry(options, options.memberAddress().isPresent() ? "" : enrolment.ownHost())
                .build();
        PartyRecord record = new PartyRecord(
                roster.record().getParty(), false, roster.record().getChain(), 0, PartyRecord.NO_ENGINE, false);
        return new MemberStart(options, folder, record, roster, machine, start -> {
            enrolment.complete(machine, folder.memberFiles());
            return start.open();
        });
    }

    private void requireChain() throws InterruptedException {
        if (!record.chain().isEmpty() && !new ChainCheck(options, _ -> {}).reaches(record.chain())) {
            throw FailureReason.SETTINGS_INVALID
                    .because("This machine reaches no execution client of chain " + record.chain() + ".")
                    .advising("Let it reach the first machine's, or name another with --ethereum-node.");
        }
    }

    private static MemberStart returning(PartyOptions options, PartyFolder folder) throws IOException {
        Roster roster = folder.member().read();
        Member known = MemberEntry.of(folder.member());
        Member machine = entry(options, known.getHost())
                .setNumber(known.getNumber())
                .setCa(known.getCa())
                .build();
        options.memberOf().ifPresent(party -> requireParty(folder, roster, party));
        if (!machine.getMapped()
                && machine.getHost().equals(known.getHost())
                && !LocalAddresses.mayBeOwn(known.getHost())) {
            throw FailureReason.SETTINGS_INVALID
                    .because("%s belongs to the member %s at %s, which is no address of this machine. It may be a copy."
                            .formatted(folder.root(), known.getName(), known.getHost()))
                    .advising(
                            "If that machine's address has changed, give the new one with --member-address. To add a machine, start it with a new --folder and a member token.");
        }
        MemberEntry.requireMovable(folder.member(), machine);
        return new MemberStart(options, folder, folder.read(), roster, machine, start -> {
            MemberEntry.move(folder.memberFiles(), machine);
            return start.open();
        });
    }

    private static void requireParty(PartyFolder folder, Roster roster, PartyName party) {
        Set<String> named = Set.copyOf(List.of(party.toString().split(",", -1)));
        if (Stream.concat(roster.members().stream(), roster.record().getRemovedList().stream())
                .flatMap(member -> Stream.concat(Stream.of(member.getName()), member.getFormerNamesList().stream()))
                .noneMatch(named::contains)) {
            throw FailureReason.SETTINGS_INVALID
                    .because(folder.root() + " belongs to the party " + roster.name() + ", not to " + party + ".")
                    .advising("Correct --member-of, or use a new --folder.");
        }
    }

    private void inherit() {
        SharedOptions first = known.record().getOptions();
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
        return completion.run(this);
    }

    private LocalMember open() throws IOException {
        return LocalMember.inFolder(folder.memberFiles(), options.ports().of(PrivatePorts.Port.ZOOKEEPER));
    }

    private LocalMember found() throws IOException {
        MemberEntry.found(
                folder.memberFiles(),
                machine,
                newRoster()
                        .setOptions(options.shared())
                        .setRowBytes(folder.snapshotBytes())
                        .build());
        return open();
    }

    /** Each start derives this roster again, so no file of it can be damaged, or contradict the options. */
    private LocalMember stayOnLoopback() throws IOException {
        return LocalMember.onLoopback(
                folder.memberFiles(),
                options.ports().of(PrivatePorts.Port.ZOOKEEPER),
                new Roster(newRoster().addMembers(machine).build()));
    }

    private RosterRecord.Builder newRoster() throws IOException {
        PartyRecord now = folder.read();
        return RosterRecord.newBuilder()
                .setParty(now.party())
                .setChain(now.chain())
                .setPublished(now.published());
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
                .edit(next -> next.setOptions(inherits() ? next.getOptions() : shared));
    }
}
