package org.morphogen.deploy.release;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** What a client sent to a party's node, and what came back, kept in a file. */
record RecordedQueries(List<QueryRequest> requests, List<QueryAnswer> answers) {
    private static final int TIMEOUT_SECONDS = 60;

    /** Sends these requests to a node again. */
    static RecordedQueries ask(Endpoint node, List<QueryRequest> requests) throws Exception {
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
        ManagedChannel channel = GrpcChannels.channel(node, TlsSettings.NONE, executor);
        try {
            List<QueryAnswer> answers = new ArrayList<>();
            for (QueryRequest request : requests) {
                CompletableFuture<QueryAnswer> answer = new CompletableFuture<>();
                StreamObserver<QueryRequest> to =
                        QueryServiceGrpc.newStub(channel).query(first(answer));
                to.onNext(request.toBuilder().clearDeadlineMillis().build());
                answers.add(answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
                to.onCompleted();
            }
            return new RecordedQueries(requests, answers);
        } finally {
            channel.shutdownNow();
        }
    }

    private static StreamObserver<QueryAnswer> first(CompletableFuture<QueryAnswer> answer) {
        return new StreamObserver<>() {
            @Override
            public void onNext(QueryAnswer value) {
                answer.complete(value);
            }

            @Override
            public void onError(Throwable failed) {
                answer.completeExceptionally(failed);
            }

            @Override
            public void onCompleted() {
                answer.completeExceptionally(new IllegalStateException("the node sent no answer"));
            }
        };
    }

    void write(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < requests.size(); i++) {
                requests.get(i).writeDelimitedTo(out);
                answers.get(i).writeDelimitedTo(out);
            }
        }
    }

    static RecordedQueries read(Path file) throws IOException {
        RecordedQueries read = new RecordedQueries(new ArrayList<>(), new ArrayList<>());
        try (InputStream in = Files.newInputStream(file)) {
            for (QueryRequest request = QueryRequest.parseDelimitedFrom(in);
                    request != null;
                    request = QueryRequest.parseDelimitedFrom(in)) {
                read.requests.add(request);
                read.answers.add(QueryAnswer.parseDelimitedFrom(in));
            }
        }
        return read;
    }
}
