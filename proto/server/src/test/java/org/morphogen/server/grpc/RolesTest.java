package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.BlockArchiveServiceGrpc;
import org.morphogen.protocol.v1.ChangeListServiceGrpc;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.ForwardServiceGrpc;
import org.morphogen.protocol.v1.MemberServiceGrpc;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.PartServiceGrpc;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.RoundServiceGrpc;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.transport.Authority;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Who may call what: each method of each service, with a certificate of each kind. */
final class RolesTest {
    /** One column for each kind of caller, in the order of {@link Kind}; {@code x} where the call is let through. */
    private static final String ALLOWED = """
                                    stranger expired foreign norole viewer node coordinator operator
            ClusterView/Get         x        x       x       x      x      x    x           x
            ClusterView/Watch       x        x       x       x      x      x    x           x
            ClusterView/GetHeaders  x        x       x       x      x      x    x           x
            ClusterView/GetAccessList       x        x       x       x      x      x    x           x
            ClusterView/GetChangeList x      x       x       x      x      x    x           x
            ClusterView/GetBlock    x        x       x       x      x      x    x           x
            ChangeList/Offer        -        -       -       -      -      -    x           -
            ChangeList/Fetch        -        -       -       -      -      -    x           -
            Snapshot/Fetch          x        x       x       x      x      x    x           x
            Part/List               -        -       -       -      -      x    -           -
            Part/Fetch              -        -       -       -      -      x    -           -
            Forward/Forward         -        -       -       -      -      x    x           -
            BlockArchive/Fetch      x        x       x       x      x      x    x           x
            Query/Query             x        x       x       x      x      x    x           x
            Query/Overflow          x        x       x       x      x      x    x           x
            Query/ReadPlain         x        x       x       x      x      x    x           x
            Query/RoundTable        x        x       x       x      x      x    x           x
            Round/Start             x        x       x       x      x      x    x           x
            Round/Publish           x        x       x       x      x      x    x           x
            Round/Finish            x        x       x       x      x      x    x           x
            Round/Delete            x        x       x       x      x      x    x           x
            Round/Publication       x        x       x       x      x      x    x           x
            Round/Watch             x        x       x       x      x      x    x           x
            Round/List              x        x       x       x      x      x    x           x
            Admin/Status            -        -       -       -      x      -    -           x
            Admin/Nodes             -        -       -       -      x      -    -           x
            Admin/Generations       -        -       -       -      x      -    -           x
            Admin/Digests           -        -       -       -      x      -    -           x
            Admin/Plan              -        -       -       -      x      -    -           x
            Admin/Changes           -        -       -       -      x      -    -           x
            Admin/Publish           -        -       -       -      -      -    -           x
            Admin/Serve             -        -       -       -      -      -    -           x
            Admin/Abandon           -        -       -       -      -      -    -           x
            Admin/Adopt             -        -       -       -      -      -    -           x
            Admin/Drain             -        -       -       -      -      -    -           x
            Admin/Readmit           -        -       -       -      -      -    -           x
            Admin/Approve           -        -       -       -      -      -    -           x
            Admin/Save              -        -       -       -      -      -    -           x
            Admin/FetchBackup       -        -       -       -      -      -    -           x
            Admin/Prune             -        -       -       -      -      -    -           x
            Admin/Renew             -        -       -       -      -      -    -           x
            Member/Greet            -        -       -       -      -      x    -           -
            Member/Machines         -        -       -       -      x      -    -           x
            Member/MakeToken        -        -       -       -      -      -    -           x
            Member/Remove           -        -       -       -      -      -    -           x
            Member/Refound          -        -       -       -      -      -    -           x
            Member/VoidTokens       -        -       -       -      -      -    -           x
            Member/Suspend          -        -       -       -      -      -    -           x
            NodeControl/HoldRound   -        -       -       -      -      -    x           -
            NodeControl/PutPublication -      -       -       -      -      -    x           -
            NodeControl/GetPublication -      -       -       -      -      -    x           -
            NodeControl/DropRound   -        -       -       -      -      -    x           -
            NodeControl/Hold        -        -       -       -      -      -    x           -
            NodeControl/Drop        -        -       -       -      -      -    x           -
            NodeControl/Discard     -        -       -       -      -      -    x           -
            NodeControl/Status      -        -       -       -      -      -    x           -
            NodeControl/Inventory   -        -       -       -      -      -    x           -
            NodeControl/Apply       -        -       -       -      -      -    x           -
            NodeControl/Rewind      -        -       -       -      -      -    x           -
            NodeControl/ReadRows    -        -       -       -      -      -    x           -
            NodeControl/ChunkDigests -       -       -       -      -      -    x           -
            NodeControl/RenewChunk  -        -       -       -      -      -    x           -
            NodeControl/Recover     -        -       -       -      -      -    x           -
            NodeControl/Copy        -        -       -       -      -      x    x           -
            NodeControl/KeepEpoch   -        -       -       -      -      -    x           -
            """;

    private static final List<ServiceDescriptor> SERVICES = List.of(
            ClusterViewServiceGrpc.getServiceDescriptor(),
            ChangeListServiceGrpc.getServiceDescriptor(),
            SnapshotServiceGrpc.getServiceDescriptor(),
            PartServiceGrpc.getServiceDescriptor(),
            ForwardServiceGrpc.getServiceDescriptor(),
            MemberServiceGrpc.getServiceDescriptor(),
            BlockArchiveServiceGrpc.getServiceDescriptor(),
            QueryServiceGrpc.getServiceDescriptor(),
            RoundServiceGrpc.getServiceDescriptor(),
            AdminServiceGrpc.getServiceDescriptor(),
            NodeControlServiceGrpc.getServiceDescriptor());

    @TempDir
    private static Path folder;

    private static final ExecutorService CALLS = Executors.newVirtualThreadPerTaskExecutor();
    private static Server server;
    private static Authority own;
    private static Authority other;

    private enum Kind {
        STRANGER,
        EXPIRED,
        FOREIGN,
        NOROLE,
        VIEWER,
        NODE,
        COORDINATOR,
        OPERATOR
    }

    @BeforeAll
    static void start() throws Exception {
        own = new Authority(folder, "own");
        other = new Authority(folder, "other");
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        own.issue("server", "127.0.0.1"),
                        List.of(
                                new ClusterViewServiceGrpc.ClusterViewServiceImplBase() {},
                                new SnapshotServiceGrpc.SnapshotServiceImplBase() {},
                                new BlockArchiveServiceGrpc.BlockArchiveServiceImplBase() {},
                                new QueryServiceGrpc.QueryServiceImplBase() {},
                                new RoundServiceGrpc.RoundServiceImplBase() {}),
                        List.of(
                                new PartServiceGrpc.PartServiceImplBase() {},
                                new ForwardServiceGrpc.ForwardServiceImplBase() {},
                                new MemberServiceGrpc.MemberServiceImplBase() {},
                                new ChangeListServiceGrpc.ChangeListServiceImplBase() {},
                                new AdminServiceGrpc.AdminServiceImplBase() {},
                                new NodeControlServiceGrpc.NodeControlServiceImplBase() {}),
                        CALLS)
                .start();
    }

    @AfterAll
    static void stop() {
        server.shutdownNow();
        CALLS.shutdownNow();
    }

    @Test
    void eachMethodIsOpenToTheRolesOfTheTable() throws Exception {
        Map<String, String> found = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            ManagedChannel channel =
                    GrpcChannels.channel(new Endpoint("127.0.0.1", server.getPort()), settings(kind), CALLS);
            try {
                SERVICES.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .forEach(method -> found.merge(
                                name(method), isLetThrough(channel, method) ? "x" : "-", (row, cell) -> row + cell));
            } finally {
                channel.shutdownNow();
            }
        }
        assertThat(found).isEqualTo(expected());
    }

    private static Map<String, String> expected() {
        return ALLOWED.lines()
                .skip(1)
                .map(line -> line.strip().split(" +"))
                .collect(Collectors.toMap(
                        cells -> cells[0], cells -> Stream.of(cells).skip(1).collect(Collectors.joining())));
    }

    private static String name(MethodDescriptor<?, ?> method) {
        String service = String.valueOf(method.getServiceName());
        return service.substring(service.lastIndexOf('.') + 1).replace("Service", "") + "/"
                + method.getBareMethodName();
    }

    private static TlsSettings settings(Kind kind) throws Exception {
        Instant tomorrow = Instant.now().plus(1, ChronoUnit.DAYS);
        Optional<Path> trusted = Optional.of(own.certificateFile());
        return switch (kind) {
            case STRANGER -> new TlsSettings(Optional.empty(), Optional.empty(), trusted);
            case EXPIRED ->
                own.issue("expired", "operator", "127.0.0.1", Instant.now().minus(1, ChronoUnit.HOURS));
            case FOREIGN -> {
                TlsSettings foreign = other.issue("foreign", "operator", "127.0.0.1", tomorrow);
                yield new TlsSettings(foreign.certificate(), foreign.privateKey(), trusted);
            }
            case NOROLE -> own.issue("norole", "", "127.0.0.1", tomorrow);
            case VIEWER, NODE, COORDINATOR, OPERATOR -> {
                String role = kind.name().toLowerCase(Locale.ROOT);
                yield own.issue(role, role, "127.0.0.1", tomorrow);
            }
        };
    }

    /** The services implement nothing, so a call that is let through ends as such. */
    private static <Q, A> boolean isLetThrough(Channel channel, MethodDescriptor<Q, A> method) {
        Status status = status(channel, method);
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return true;
        }
        assertThat(FailureCodec.fromStatus("the server", (RuntimeException) Objects.requireNonNull(status.getCause()))
                        .reason())
                .as("%s: %s", method.getFullMethodName(), status)
                .isEqualTo(FailureReason.NOT_ALLOWED);
        return false;
    }

    private static <Q, A> Status status(Channel channel, MethodDescriptor<Q, A> method) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(status.withCause(status.asRuntimeException(trailers)));
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(
                Objects.requireNonNull(((PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype()));
        call.halfClose();
        return ended.join();
    }
}
