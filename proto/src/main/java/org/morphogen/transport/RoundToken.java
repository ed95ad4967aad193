package org.morphogen.transport;

import io.grpc.BindableService;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.morphogen.failure.FailureReason;

/** What calls about rounds need: a token that all who take part have of the party's operator. */
public final class RoundToken {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("morphogen-round-token", Metadata.ASCII_STRING_MARSHALLER);

    private RoundToken() {}

    /** Returns what sends a token with each call. */
    public static ClientInterceptor sending(Optional<String> token) {
        Metadata headers = new Metadata();
        token.ifPresent(text -> headers.put(HEADER, text));
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /**
     * Returns the service, extended to refuse calls without a token. Without a file for everybody, all may call.
     *
     * @param everybody file with the token that allows all calls
     * @param readers file with another, which allows only those of {@code reading}
     * @param reading names of methods that change nothing
     * @throws org.morphogen.failure.MorphogenException SETTINGS_INVALID if a file has no token
     */
    public static BindableService guarding(
            BindableService service, Optional<Path> everybody, Optional<Path> readers, Set<String> reading) {
        if (everybody.isEmpty()) {
            return service;
        }
        TokenFile all = new TokenFile("rounds.token", everybody.get());
        Optional<TokenFile> some = readers.map(file -> new TokenFile("rounds.readerToken", file));
        ServerInterceptor check = new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                String sent = Optional.ofNullable(headers.get(HEADER)).orElse("");
                boolean reads = reading.contains(call.getMethodDescriptor().getFullMethodName());
                Permission.require(() -> {
                    boolean isReader = some.filter(token -> token.matches(sent)).isPresent();
                    if (!all.matches(sent) && !(isReader && reads)) {
                        throw FailureReason.NOT_ALLOWED.because(
                                isReader
                                        ? "This token only allows reading rounds."
                                        : "This party requires a valid token for rounds. Ask its operator for one, and"
                                                + " set roundToken.");
                    }
                });
                return next.startCall(call, headers);
            }
        };
        return () -> ServerInterceptors.intercept(service, check);
    }

    /** Fails with SETTINGS_INVALID where {@link #guarding} would. */
    public static void check(Optional<Path> everybody, Optional<Path> readers) {
        if (everybody.isPresent()) {
            TokenFile.read("rounds.token", everybody.get());
            readers.ifPresent(file -> TokenFile.read("rounds.readerToken", file));
        }
    }
}
