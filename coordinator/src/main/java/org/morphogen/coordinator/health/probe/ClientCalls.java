package org.morphogen.coordinator.health.probe;

import com.google.common.base.Throwables;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.morphogen.coordinator.cluster.membership.QueryCall;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.server.cluster.NodeIdHeader;
import org.morphogen.server.grpc.CertificateInterceptor;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.Validity;

/** Makes each call over a new connection, as a client that has just arrived does. Thread-safe. */
public final class ClientCalls implements ProbeCalls {
    /** Two failures and the pauses around them must fit into the 30 s within which the status is right. */
    private static final Duration DEADLINE = Duration.ofSeconds(8);

    private static final String WEB_WITH_PROXY = "a port for browsers is not probed through Tor";

    private final int party;
    private final boolean namesTrust;
    private final boolean wantsToken;
    private final PartyDialer own;
    private final PartyDialer other;
    private final BrowserCalls browser;
    private final CertificateWatch certificates;

    /** Fails with SETTINGS_INVALID if the files that the settings name cannot be used. */
    public ClientCalls(
            ListenerSettings coordinator, ProbeSettings probe, PartyDialer other, CertificateWatch certificates) {
        this.party = coordinator.party();
        this.namesTrust = probe.namesTrust();
        this.wantsToken = coordinator.clients().flatMap(port -> port.tokens()).isPresent();
        this.own = PartyDialer.isolated(probe.trust(coordinator.tls(), coordinator.clients()), probe.proxy());
        this.other = other;
        GrpcChannels.checkClient(probe.tls());
        this.certificates = certificates;
        this.browser = new BrowserCalls(own.trust(), hasWebTls(coordinator, probe), DEADLINE, this::accepted);
    }

    /** Where a proxy takes browsers and other clients at one port, it speaks TLS to both or to neither. */
    private static boolean hasWebTls(ListenerSettings coordinator, ProbeSettings probe) {
        Optional<Endpoint> web = coordinator.web().flatMap(WebSocketSettings::advertise);
        return coordinator.clients().stream()
                .anyMatch(port -> port.certificate().isPresent()
                        || (probe.namesTrust() && web.isPresent() && web.equals(port.advertise())));
    }

    private void accepted(ClientAddress address, X509Certificate certificate) {
        certificates.accepted(address, Validity.of(certificate));
        if (address.party() == party && !namesTrust) {
            certificates.trustedByDefault(address);
        }
    }

    @Override
    public AnswerRows query(ClientAddress node, QueryRequest request) throws InterruptedException {
        if (node.isWeb()) {
            return rows(node, browser().call(node, QueryServiceGrpc.getQueryMethod(), request));
        }
        ManagedChannel channel = channel(node);
        try {
            Channel named = node.party() == party
                    ? ClientInterceptors.intercept(channel, NodeIdHeader.naming(node.id()))
                    : channel;
            return QueryCall.send(node.endpoint(), watched(node, named), request, deadline(node))
                    .get();
        } catch (ExecutionException e) {
            throw FailureCodec.fromStatus(node.endpoint(), Objects.requireNonNullElse(e.getCause(), e));
        } finally {
            channel.shutdownNow();
        }
    }

    private static AnswerRows rows(ClientAddress node, byte[] message) {
        try {
            QueryAnswer answer = QueryAnswer.parseFrom(message);
            if (!answer.hasRows()) {
                throw FailureCodec.fromMessage(node.endpoint(), answer.getFailure());
            }
            return answer.getRows();
        } catch (InvalidProtocolBufferException e) {
            throw FailureReason.UNAVAILABLE.because(node.endpoint() + ": it sent a malformed response");
        }
    }

    @Override
    public void readView(ClientAddress coordinator) throws InterruptedException {
        if (coordinator.isWeb()) {
            var _ = browser()
                    .call(coordinator, ClusterViewServiceGrpc.getGetMethod(), GetViewRequest.getDefaultInstance());
            return;
        }
        ManagedChannel channel = channel(coordinator);
        try {
            var _ = ClusterViewServiceGrpc.newBlockingStub(watched(coordinator, channel))
                    .withInterceptors(PartyHeader.expecting(coordinator.party()))
                    .withDeadlineAfter(deadline(coordinator))
                    .get(GetViewRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus(coordinator.endpoint(), e);
        } finally {
            channel.shutdownNow();
        }
    }

    private ManagedChannel channel(ClientAddress to) {
        return dialer(to).channel(Endpoint.parse(to.endpoint()), Thread::startVirtualThread);
    }

    private Channel watched(ClientAddress to, Channel channel) {
        return ClientInterceptors.intercept(channel, new CertificateInterceptor(shown -> accepted(to, shown)));
    }

    /** Java's WebSockets would bypass the proxy. */
    private BrowserCalls browser() {
        if (own.route().proxy().isPresent()) {
            throw FailureReason.SETTINGS_INVALID.because(WEB_WITH_PROXY);
        }
        return browser;
    }

    private Duration deadline(ClientAddress to) {
        return dialer(to).route().stretched(DEADLINE);
    }

    private PartyDialer dialer(ClientAddress to) {
        return to.party() == party ? own : other;
    }

    @Override
    public Optional<String> excuse(ClientAddress address, MorphogenException failure) {
        boolean isOwn = address.party() == party;
        if (failure.reason() == FailureReason.SETTINGS_INVALID
                && (isOnion(address) || (address.isWeb() && own.route().proxy().isPresent()))) {
            return Optional.of(
                    address.isWeb()
                            ? WEB_WITH_PROXY
                            : "it is an onion service, for which '" + (isOwn ? "probe" : "otherParty")
                                    + ".proxy' must name Tor on this machine");
        }
        if (failure.reason() == FailureReason.NOT_ALLOWED) {
            // A token that is refused, or a refusal by a party that asks for none, is what clients get too.
            boolean lacksToken = isOwn
                    ? wantsToken && own.trust().token().isEmpty()
                    : other.trust().token().isEmpty();
            return Optional.of("it requires a token in '" + (isOwn ? "probe" : "otherParty") + ".tls.token'")
                    .filter(_ -> lacksToken);
        }
        if (!isOwn || namesTrust) {
            return Optional.empty();
        }
        boolean hasUnknownCa =
                Throwables.getCausalChain(failure).stream().anyMatch(CertPathBuilderException.class::isInstance);
        boolean lacksTrust = failure.reason() == FailureReason.SETTINGS_INVALID
                || (hasUnknownCa && certificates.toleratesUnknownCa(address));
        return Optional.of("set 'probe.tls' as your clients set 'tls'").filter(_ -> lacksTrust);
    }

    private static boolean isOnion(ClientAddress address) {
        try {
            return Endpoint.parse(address.endpoint()).isOnion();
        } catch (MorphogenException _) {
            return false;
        }
    }

    @Override
    public List<PartyWarning> takeWarnings() {
        return certificates.takeWarnings();
    }
}
