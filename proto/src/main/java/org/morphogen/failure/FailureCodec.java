package org.morphogen.failure;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.Failure;

/**
 * Converts {@link MorphogenException}s to gRPC and back: to the status of a call, or to the answer to one query. Texts
 * are truncated to fit into a call's metadata. Texts from another process lose their control characters before a log or
 * a terminal shows them.
 */
public final class FailureCodec {
    private static final String DOMAIN = "morphogen.org";

    private FailureCodec() {}

    /**
     * Returns the gRPC status that ends a call with this failure; the status's ErrorInfo holds the reason and the
     * facts.
     */
    public static StatusRuntimeException toStatus(MorphogenException failure) {
        ErrorInfo info = ErrorInfo.newBuilder()
                .setReason(failure.reason().name())
                .setDomain(DOMAIN)
                .putAllMetadata(FailureText.facts(failure.facts()))
                .build();
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(failure.reason().code().value())
                .setMessage(FailureText.message(String.valueOf(failure.getMessage())))
                .addDetails(Any.pack(info))
                .build());
    }

    /**
     * Returns the failure with which a gRPC call ended. A status without Morphogen's ErrorInfo, from gRPC itself or a
     * proxy, becomes the reason nearest to its code.
     *
     * @param what name of the called process, with which the message begins, e.g.
     *     {@code "party 0, coordinator 127.0.0.1:7000"}
     */
    public static MorphogenException fromStatus(String what, Throwable thrown) {
        if (thrown instanceof MorphogenException already) {
            return already;
        }
        Status status = Status.fromThrowable(thrown);
        Optional<ErrorInfo> info = errorInfo(thrown);
        FailureReason reason =
                info.flatMap(i -> FailureReason.named(i.getReason())).orElseGet(() -> nearest(status.getCode()));
        Map<String, String> facts = info.map(ErrorInfo::getMetadataMap).orElse(Map.of());
        return reason.because(what + ": " + FailureText.message(describe(status)))
                .with(FailureText.facts(facts))
                .causedBy(thrown);
    }

    /** Returns the message that reports one query's failure on a stream that stays open. */
    public static Failure toMessage(MorphogenException failure) {
        return Failure.newBuilder()
                .setReason(failure.reason().name())
                .setMessage(FailureText.message(String.valueOf(failure.getMessage())))
                .putAllFacts(FailureText.facts(failure.facts()))
                .build();
    }

    /** Returns the message that tells a client without gRPC how a call has failed. */
    public static Failure toMessage(StatusRuntimeException ended) {
        Optional<ErrorInfo> info = errorInfo(ended);
        return Failure.newBuilder()
                .setReason(info.map(ErrorInfo::getReason)
                        .orElseGet(() -> nearest(ended.getStatus().getCode()).name()))
                .setMessage(FailureText.message(describe(ended.getStatus())))
                .putAllFacts(info.map(ErrorInfo::getMetadataMap).orElse(Map.of()))
                .build();
    }

    /** Returns the failure that a node sent as the answer to a query; see {@link #fromStatus} for {@code what}. */
    public static MorphogenException fromMessage(String what, Failure failure) {
        // Only a client can find a proof invalid. It would count the claim as a corrupted answer.
        FailureReason reason = FailureReason.named(failure.getReason())
                .filter(named -> named != FailureReason.PROOF_INVALID)
                .orElse(FailureReason.INTERNAL);
        return reason.because(what + ": " + FailureText.message(failure.getMessage()))
                .with(FailureText.facts(failure.getFactsMap()));
    }

    private static Optional<ErrorInfo> errorInfo(Throwable thrown) {
        for (Any detail : details(thrown)) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    return DOMAIN.equals(info.getDomain()) ? Optional.of(info) : Optional.empty();
                } catch (InvalidProtocolBufferException e) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    private static List<Any> details(Throwable thrown) {
        try {
            com.google.rpc.Status proto = StatusProto.fromThrowable(thrown);
            return proto == null ? List.of() : proto.getDetailsList();
        } catch (IllegalArgumentException e) {
            // The details that the server sent with the status do not parse. The status code is still useful, so ignore
            // them.
            return List.of();
        }
    }

    /** Returns what gRPC says of a failed call, in words that help. */
    private static String describe(Status status) {
        String description = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        if (status.getCode() == Status.Code.UNIMPLEMENTED && description.startsWith("Method not found")) {
            return "its release is too old for this call, or it is another kind of process ("
                    + description.substring(description.lastIndexOf('.') + 1) + ")";
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED
                && (description.contains("deadline exceeded after")
                        || description.startsWith("ClientCall started after"))) {
            return "the call timed out: the process is hung or overloaded, or the network is dropping packets";
        }
        if (status.getCause() instanceof UnknownHostException) {
            return description + ": this machine is offline, or the name is wrong";
        }
        if (!description.startsWith("io exception") && !description.startsWith("http2 exception")) {
            return description;
        }
        return "there is no connection" + whyNoConnection(status.getCause());
    }

    /** Netty's native transport tells the system's errors apart by their texts alone. */
    private static String whyNoConnection(@Nullable Throwable cause) {
        String text = cause == null ? "" : String.valueOf(cause.getMessage());
        if (cause instanceof ConnectException && text.contains("refused")) {
            return ", because nothing is listening there";
        }
        if (cause instanceof ClosedChannelException || text.contains("reset") || text.contains("Broken pipe")) {
            return ", because it was reset: the network is down, or the process has stopped";
        }
        if (cause instanceof SocketException || text.contains("timed out") || text.contains("unreachable")) {
            return ", because the host is unreachable. Check that this machine is online";
        }
        return ". If something is listening there, one side speaks TLS and the other does not, or it is a"
                + " different program";
    }

    private static FailureReason nearest(Status.Code code) {
        return switch (code) {
            // Without Morphogen's ErrorInfo, INTERNAL is how gRPC reports a server that does not speak its protocol.
            case UNAVAILABLE, ABORTED, CANCELLED, INTERNAL -> FailureReason.UNAVAILABLE;
            case DEADLINE_EXCEEDED -> FailureReason.DEADLINE_PASSED;
            case RESOURCE_EXHAUSTED -> FailureReason.BUSY;
            case PERMISSION_DENIED, UNAUTHENTICATED -> FailureReason.NOT_ALLOWED;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE, NOT_FOUND, ALREADY_EXISTS ->
                FailureReason.REQUEST_INVALID;
            case UNIMPLEMENTED -> FailureReason.RELEASE_TOO_OLD;
            case OK, UNKNOWN, DATA_LOSS -> FailureReason.INTERNAL;
        };
    }
}
