package org.morphogen.party.member;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.DescribePartyRequest;
import org.morphogen.protocol.v1.EnrolRequest;
import org.morphogen.protocol.v1.EnrolmentServiceGrpc;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.MemberTokenRecord;
import org.morphogen.protocol.v1.PartyDescription;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.PartyName;
import org.morphogen.transport.TlsSettings;

/** A new machine's side of its enrolment. Nothing changes at the party before {@link #complete}. */
public final class Enrolment {

    /** Wallets refuse a block that is two minutes old, and each coordinator judges that by its own clock. */
    private static final Duration MAX_CLOCK_OFFSET = Duration.ofSeconds(30);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String NEW_TOKEN = "Make a new one with 'morphogen admin token' on a running member.";

    private final MemberTokenRecord token;
    private final Endpoint issuer;
    private final TlsSettings tls;
    private final InstantSource clock;

    /**
     * Fails with SETTINGS_INVALID, without calling anybody, if the token is another party's.
     *
     * @param work a folder for the CA that the token names
     */
    public Enrolment(MemberToken token, PartyName party, Path work, InstantSource clock) throws IOException {
        this.token = token.record();
        this.clock = clock;
        List<String> names = this.token.getNamesList();
        if (Collections.disjoint(names, List.of(party.toString().split(",", -1)))) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--member-token-file: this token is for the party " + String.join(",", names)
                            + ", not for " + party + ".")
                    .advising("Correct --member-of, or use a token of your own party.");
        }
        this.issuer = Endpoint.parse(this.token.getEndpoint());
        Path ca = work.resolve("issuer-"
                + HexFormat.of()
                        .formatHex(MemberToken.sha256(this.token.getCa()).toByteArray()) + ".pem");
        DurableFile.write(ca, MemberFolder.pem(List.of(this.token.getCa())));
        this.tls = new TlsSettings(Optional.empty(), Optional.empty(), Optional.of(ca));
    }

    /** Returns the party's roster without its tokens. Fails if the token is refused, or the clocks differ. */
    public Roster describe() {
        // TLS would only say that a certificate is not valid yet.
        long earlySeconds = token.getMade() - clock.instant().getEpochSecond();
        if (earlySeconds > MAX_CLOCK_OFFSET.toSeconds()) {
            throw wrongClock("at least " + earlySeconds + " s behind");
        }
        Instant asked = clock.instant();
        PartyDescription party = call(stub -> stub.describe(
                DescribePartyRequest.newBuilder().setSecret(token.getSecret()).build()));
        long behind = party.getTime() - clock.instant().getEpochSecond();
        long ahead = asked.getEpochSecond() - party.getTime();
        if (Math.max(behind, ahead) > MAX_CLOCK_OFFSET.toSeconds()) {
            throw wrongClock(ahead > behind ? ahead + " s ahead of" : behind + " s behind");
        }
        Roster roster = new Roster(party.getRoster());
        roster.withCa(token.getCa()).ifPresent(PortCheck::requireServing);
        return roster;
    }

    private static MorphogenException wrongClock(String how) {
        return FailureReason.SETTINGS_INVALID
                .because("This machine's clock is " + how + " the party's.")
                .advising("Set the clocks of all machines by NTP, as with 'timedatectl set-ntp true'.");
    }

    /** Returns this machine's address on the route to the party. */
    public String ownHost() throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            // This sends nothing.
            socket.connect(new InetSocketAddress(issuer.host(), issuer.port()));
            return socket.getLocalAddress().getHostAddress();
        }
    }

    /** Adds this machine to the party, and makes its folder a member's. It can be repeated after a crash. */
    public void complete(Member machine, MemberFiles files) throws IOException {
        EnrolRequest request = EnrolRequest.newBuilder()
                .setSecret(token.getSecret())
                .setMachine(machine.toBuilder().setCa(files.member().ca()))
                .build();
        try (var _ = PortCheck.listen(machine)) {
            RosterStore.create(files, new Roster(call(stub -> stub.enrol(request))));
        }
    }

    private <T> T call(Function<EnrolmentServiceGrpc.EnrolmentServiceBlockingStub, T> request) {
        ManagedChannel channel = GrpcChannels.channel(issuer, tls, Thread::startVirtualThread);
        try {
            return request.apply(EnrolmentServiceGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT));
        } catch (StatusRuntimeException e) {
            throw explain(e);
        } finally {
            channel.shutdownNow();
        }
    }

    private MorphogenException explain(StatusRuntimeException status) {
        MorphogenException failure = FailureCodec.fromStatus("The member at " + issuer, status);
        if (failure.reason() == FailureReason.NOT_ALLOWED) {
            return failure.advising(NEW_TOKEN);
        }
        if (failure.reason() == FailureReason.NOT_SERVING || failure.reason() == FailureReason.STORAGE_FAILED) {
            return failure.advising(
                    "The party may have enrolled this machine. Repeat the command with the same folder.");
        }
        if (failure.reason() != FailureReason.UNAVAILABLE && failure.reason() != FailureReason.DEADLINE_PASSED) {
            return failure.advising("Nothing has changed at the party.");
        }
        boolean isOld = clock.instant().getEpochSecond() >= token.getExpires();
        return FailureReason.UNAVAILABLE
                .because("The machine that made the token cannot be reached at " + issuer + ". " + failure.getMessage())
                .advising(
                        isOld
                                ? "By this machine's clock, the token has also expired. " + NEW_TOKEN
                                : "Check that its party runs, and that the port is open to this machine. If it is gone, make a token on another member.")
                .causedBy(status);
    }
}
