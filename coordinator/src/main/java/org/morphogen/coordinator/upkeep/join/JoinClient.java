package org.morphogen.coordinator.upkeep.join;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.cluster.otherparty.AtOnce;
import org.morphogen.coordinator.cluster.otherparty.MemberHost;
import org.morphogen.coordinator.cluster.otherparty.OtherHosts;
import org.morphogen.coordinator.cluster.transfer.CoordinatorSource;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.coordinator.fetch.SnapshotSource;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.DescribeJoinRequest;
import org.morphogen.protocol.v1.FindRenewalRequest;
import org.morphogen.protocol.v1.JoinDescription;
import org.morphogen.protocol.v1.JoinPreparation;
import org.morphogen.protocol.v1.JoinServiceGrpc;
import org.morphogen.protocol.v1.PairRequest;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.protocol.v1.PrepareJoinRequest;
import org.morphogen.protocol.v1.RenewedSnapshot;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.PartyName;

/**
 * Calls the party that is being joined, at those of its hosts that may get tokens. Only a failure with the reason UNAVAILABLE is
 * temporary: the party is away, busy, or serves nothing yet. Thread-safe.
 */
public final class JoinClient implements AutoCloseable {
    private static final Duration CHECK_DEADLINE = Duration.ofSeconds(5);

    private final OtherHosts hosts;
    private final Map<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final String token;
    private final Path tokenFile;
    /** A saved snapshot lies on one coordinator's disk, so calls stay with a host until it fails. */
    private volatile Optional<MemberHost> current = Optional.empty();

    /** Reads the token, and connects when first used; fails with SETTINGS_INVALID. */
    public JoinClient(PartyName party, Path tokenFile) {
        this(OtherHosts.of(party), tokenFile);
    }

    public JoinClient(OtherHosts hosts, Path tokenFile) {
        this.hosts = hosts;
        this.token = JoinToken.read("token-file", tokenFile);
        this.tokenFile = tokenFile;
    }

    /** Asks these hosts at once, and returns whether this is the join token of one of them. */
    static boolean isAccepted(String token, List<MemberHost> members, PartyDialer dialer) {
        return AtOnce.ask(members, member -> isAccepted(token, member, dialer)).contains(true);
    }

    private static boolean isAccepted(String token, MemberHost member, PartyDialer dialer) {
        ManagedChannel channel = dialer.channel(member.endpoint(), Thread::startVirtualThread);
        try {
            var _ = stub(channel, member, token, dialer.route().stretched(CHECK_DEADLINE))
                    .describe(DescribeJoinRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            // A party says that only to a caller with its token.
            return FailureCodec.fromStatus(member.endpoint().toString(), e).reason() == FailureReason.NOT_SERVING;
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * Asks what joining would take. The party saves nothing for it.
     *
     * @throws MorphogenException UNAVAILABLE; NOT_ALLOWED for a wrong token; SETTINGS_INVALID for a certificate that is
     *     not trusted, or a party that permits no join; PARTY_MISBEHAVES
     */
    public JoinOffer describe() {
        return call(service -> {
            JoinDescription answer = service.describe(DescribeJoinRequest.getDefaultInstance());
            return new JoinOffer(
                    answer.getParty(),
                    answer.getMatrixBytes(),
                    DeltaCodec.read(answer.getSettled()).block());
        });
    }

    /**
     * Hands the token in this file to the party, so that it can join back. Fails like {@link #describe}.
     *
     * @param removed this party's removed machines, which must never get that token
     */
    public void pair(Path ownToken, List<PartyHost> removed) {
        PairRequest request = PairRequest.newBuilder()
                .setJoinToken(JoinToken.read("joinToken", ownToken))
                .addAllRemoved(removed)
                .build();
        var _ = call(service -> service.pair(request));
    }

    /** Fetches what the party has built at a renewal's block, unproved; empty while it is away or names nothing. */
    public Optional<SnapshotDirectory> fetchRenewal(long block, long maxBytes, Path out, BuildListener progress) {
        RenewedSnapshot offer;
        try {
            offer = call(service -> service.findRenewal(
                    FindRenewalRequest.newBuilder().setBlockNumber(block).build()));
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.NOT_ALLOWED) {
                throw e;
            }
            return Optional.empty();
        }
        if (Long.compareUnsigned(offer.getMatrixBytes(), maxBytes) > 0) {
            throw FailureReason.PARTY_MISBEHAVES
                    .because("The other party's renewed snapshot is too large.")
                    .advising("Agree on a block with its operator, and both run 'morphogen admin renew'.");
        }
        Bytes32 digest = DeltaCodec.snapshotDigest(offer.getSnapshotDigest());
        try {
            return Optional.of(new SnapshotFetch(source(digest), out, JoinFetch.PAUSE)
                    .runOffered(digest, offer.getMatrixBytes(), JoinEndpoint.MAX_TRANSFERS / 2, progress));
        } catch (MorphogenException e) {
            // A restart makes the party forget its offer. What has arrived is sound, and must not pass for damaged.
            throw e.reason() == FailureReason.SNAPSHOT_UNKNOWN
                    ? FailureReason.UNAVAILABLE
                            .because("The other party no longer sends its renewed snapshot.")
                            .advising("This party asks again by itself.")
                            .causedBy(e)
                    : e;
        }
    }

    JoinPreparation prepare(Optional<Bytes32> begun) {
        return call(service -> {
            JoinPreparation answer = service.prepare(PrepareJoinRequest.newBuilder()
                    .setBegunDigest(begun.map(DeltaCodec::bytes).orElse(ByteString.EMPTY))
                    .build());
            if (!answer.getSnapshotDigest().isEmpty()) {
                var _ = DeltaCodec.bytes32("snapshot_digest", answer.getSnapshotDigest());
            }
            return answer;
        });
    }

    /** Returns the files of the host that has answered last. */
    SnapshotSource source(Bytes32 snapshot) {
        MemberHost host = current.or(() -> hosts.refresh().members().stream().findFirst())
                .orElseThrow(() -> FailureReason.UNAVAILABLE.because("No member of that party answers."));
        return new CoordinatorSource(
                host.endpoint(),
                snapshot,
                (request, deadline) -> within(host, deadline).fetch(request));
    }

    private JoinServiceGrpc.JoinServiceBlockingStub within(MemberHost host, Duration deadline) {
        ManagedChannel channel =
                channels.computeIfAbsent(host.endpoint(), to -> hosts.dialer().channel(to, Thread::startVirtualThread));
        // Callers pause between attempts themselves, and gRPC's own pause grows to two minutes.
        channel.resetConnectBackoff();
        return stub(channel, host, token, deadline);
    }

    private static JoinServiceGrpc.JoinServiceBlockingStub stub(
            ManagedChannel channel, MemberHost host, String token, Duration deadline) {
        return JoinServiceGrpc.newBlockingStub(channel)
                .withCallCredentials(host.sending(JoinToken.header(token)))
                .withDeadlineAfter(deadline);
    }

    /** Finds the living members by asking all hosts at once, and then calls one after the other: Prepare makes each save a copy. */
    private <T> T call(Function<JoinServiceGrpc.JoinServiceBlockingStub, T> call) {
        List<MorphogenException> failures = new ArrayList<>();
        Optional<MemberHost> last = current.filter(host -> hosts.named().contains(host.endpoint()));
        if (last.isPresent()) {
            try {
                return call(last.get(), call);
            } catch (MorphogenException e) {
                failures.add(e);
            }
        }
        OtherHosts.Reached reached = hosts.refresh();
        for (MemberHost host : reached.members()) {
            try {
                if (!last.equals(Optional.of(host))) {
                    T answer = call(host, call);
                    current = Optional.of(host);
                    return answer;
                }
            } catch (MorphogenException e) {
                failures.add(e);
            }
        }
        // A member's word says more than a host that is off, and a refusal more than an outage.
        if (failures.isEmpty()) {
            reached.failures().forEach(failure -> failures.add(explained("The host", failure)));
        }
        throw failures.stream()
                .filter(failure -> failure.reason() != FailureReason.UNAVAILABLE)
                .findFirst()
                .orElse(failures.getLast());
    }

    private <T> T call(MemberHost host, Function<JoinServiceGrpc.JoinServiceBlockingStub, T> call) {
        String party = host.endpoint().toString();
        try {
            return call.apply(within(host, Limits.UNARY_DEADLINE));
        } catch (StatusRuntimeException e) {
            throw explained(party, FailureCodec.fromStatus(party, e));
        } catch (IllegalArgumentException e) {
            throw FailureReason.PARTY_MISBEHAVES
                    .because(party + " sent an invalid answer: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    private MorphogenException explained(String party, MorphogenException failure) {
        FailureReason reason = failure.reason();
        String message = String.valueOf(failure.getMessage());
        if (Throwables.getCausalChain(failure).stream().anyMatch(CertificateException.class::isInstance)) {
            return FailureReason.SETTINGS_INVALID
                    .because(message)
                    .advising(
                            "The token was not sent. Check the party's name, and ask its operator about the certificate. A private CA must be in Java's trust store; see Certificates in first-party.md.")
                    .causedBy(failure);
        }
        if (reason == FailureReason.NOT_ALLOWED) {
            return failure.advising("Ask its operator for the current join token, and save it in " + tokenFile + ".");
        }
        if (reason == FailureReason.CAPACITY_LACKING) {
            return failure.advising("Ask its operator to make room; then rerun the command.");
        }
        if (reason == FailureReason.RELEASE_TOO_OLD) {
            return FailureReason.SETTINGS_INVALID
                    .because(party + " does not allow joins, or is not a party.")
                    .advising("Check the name. Its operator needs the setting joinToken.")
                    .causedBy(failure);
        }
        return reason.isRetryableAtAnotherReplica()
                ? FailureReason.UNAVAILABLE
                        .because(message)
                        .advising("Check the name, and try again once that party is serving.")
                        .causedBy(failure)
                : failure;
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
