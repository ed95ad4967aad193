package org.morphogen.coordinator.cluster.otherparty;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.protocol.v1.GetHostsRequest;
import org.morphogen.protocol.v1.HostServiceGrpc;
import org.morphogen.protocol.v1.SignedHosts;
import org.morphogen.runtime.disk.ChecksummedFile;

/** Serves the statement that this machine's supervisor has signed. Thread-safe. */
public final class HostEndpoint extends HostServiceGrpc.HostServiceImplBase {
    private final Optional<Path> file;

    /** @param file empty for a coordinator without a supervisor, whose file nobody would keep up to date */
    public HostEndpoint(Optional<Path> file) {
        this.file = file;
    }

    /** Returns where a member keeps its statement. */
    public static Path statementIn(Path snapshots) {
        return snapshots.resolve(".own-hosts");
    }

    /** Returns an empty statement if the file is missing or damaged. */
    public static SignedHosts read(Path file) {
        try {
            return SignedHosts.parseFrom(ChecksummedFile.read(file).orElse(new byte[0]));
        } catch (InvalidProtocolBufferException _) {
            return SignedHosts.getDefaultInstance();
        }
    }

    @Override
    public void getHosts(GetHostsRequest request, StreamObserver<SignedHosts> reply) {
        reply.onNext(file.map(HostEndpoint::read).orElse(SignedHosts.getDefaultInstance()));
        reply.onCompleted();
    }
}
