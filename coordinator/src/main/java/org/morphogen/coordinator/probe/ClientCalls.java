package org.morphogen.coordinator.probe;

import com.google.common.base.Throwables;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.morphogen.coordinator.membership.QueryCall;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.TrustSettings;

/** Makes each call over a new connection, as a client that has just arrived does. Thread-safe. */
public final class ClientCalls implements ProbeCalls, AutoCloseable {
    /** Two failures and the pauses around them must fit into the 30 s within which the status is right. */
    private static final Duration DEADLINE = Duration.ofSeconds(8);

    private final int party;
    private final boolean namesTrust;
    private final boolean wantsToken;
    private final TrustSettings own;
    private final TrustSettings other;
    private final BrowserCalls browser;

    /** Fails with SETTINGS_INVALID if the files that the settings name cannot be used. */
    public ClientCalls(ListenerSettings coordinator, ProbeSettings probe, TrustSettings other) {
        this.party = coordinator.party();
        this.namesTrust = probe.namesTrust();
        this.wantsToken = coordinator.clients().flatMap(port -> port.tokens()).isPresent();
        this.own = probe.trust(coordinator.tls(), coordinator.clients());
        this.other = other;
        GrpcChannels.checkClient(probe.tls());
        this.browser = new BrowserCalls(
                own, coordinator.clients().flatMap(port -> port.certificate()).isPresent(), DEADLINE);
    }

    @Override
    public AnswerRows query(ClientAddress node, QueryRequest request) throws InterruptedException {
        if (node.isWeb()) {
            return rows(node, browser.call(node, QueryServiceGrpc.getQueryMethod(), request));
        }
        ManagedChannel channel = channel(node);
        try {
            return QueryCall.send(node.endpoint(), channel, request, DEADLINE).get();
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
            throw FailureReason.UNAVAILABLE.because(node.endpoint() + ": what it sends is no answer");
        }
    }

    @Override
    public void readView(ClientAddress coordinator) throws InterruptedException {
        if (coordinator.isWeb()) {
            var _ = browser.call(
                    coordinator, ClusterViewServiceGrpc.getGetMethod(), GetViewRequest.getDefaultInstance());
            return;
        }
        ManagedChannel channel = channel(coordinator);
        try {
            var _ = ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withInterceptors(PartyHeader.expecting(coordinator.party()))
                    .withDeadlineAfter(DEADLINE)
                    .get(GetViewRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus(coordinator.endpoint(), e);
        } finally {
            channel.shutdownNow();
        }
    }

    private ManagedChannel channel(ClientAddress to) {
        return GrpcChannels.channel(
                Endpoint.parse(to.endpoint()), to.party() == party ? own : other, Thread::startVirtualThread);
    }

    @Override
    public Optional<String> excuse(ClientAddress address, MorphogenException failure) {
        boolean isOwn = address.party() == party;
        if (failure.reason() == FailureReason.NOT_ALLOWED) {
            // A token that is refused, or a refusal by a party that asks for none, is what clients get too.
            boolean lacksToken =
                    isOwn ? wantsToken && own.token().isEmpty() : other.token().isEmpty();
            return Optional.of("it wants a token in '" + (isOwn ? "probe" : "otherParty") + ".tls.token'")
                    .filter(_ -> lacksToken);
        }
        boolean lacksTrust = failure.reason() == FailureReason.SETTINGS_INVALID
                || Throwables.getCausalChain(failure).stream().anyMatch(CertPathBuilderException.class::isInstance);
        return Optional.of("set 'probe.tls' as your clients set 'tls'").filter(_ -> isOwn && !namesTrust && lacksTrust);
    }

    @Override
    public void close() {
        browser.close();
    }
}
