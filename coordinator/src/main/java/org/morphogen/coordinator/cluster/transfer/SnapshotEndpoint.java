package org.morphogen.coordinator.cluster.transfer;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.Role;
import org.morphogen.protocol.v1.SnapshotServiceGrpc;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.grpc.Caller;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.server.grpc.StreamSender;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Limits;

/**
 * Serves snapshot files: manifests to every caller, chunks only to processes of this party. Processes
 * of this party and outside callers have separate limits of concurrent transfers, so outside callers cannot keep nodes
 * from their chunks; each limit is shared fairly among its callers. A transfer holds one piece of a file in memory
 * until the caller has taken it. Thread-safe.
 */
public final class SnapshotEndpoint extends SnapshotServiceGrpc.SnapshotServiceImplBase {
    /** Most snapshot files that are sent to processes of this party at the same time. */
    public static final int MAX_PARTY_TRANSFERS = 64;

    /** Most snapshot files that are sent to outside callers at the same time. */
    public static final int MAX_PUBLIC_TRANSFERS = 256;

    /**
     * Size of the pieces in which files are sent to outside callers. It is small because each transfer to a slow caller
     * keeps a piece in memory.
     */
    private static final int PUBLIC_PIECE_BYTES = 64 << 10;

    private final SnapshotLibrary library;
    private final Supplier<Caller> caller;
    private final FairShares partyTransfers;
    private final FairShares publicTransfers;

    public SnapshotEndpoint(SnapshotLibrary library) {
        this(library, Caller::current, MAX_PARTY_TRANSFERS, MAX_PUBLIC_TRANSFERS);
    }

    SnapshotEndpoint(SnapshotLibrary library, Supplier<Caller> caller, int maxPartyTransfers, int maxPublicTransfers) {
        this.library = library;
        this.caller = caller;
        this.partyTransfers = new FairShares(maxPartyTransfers, FairShares.Victim.NEWEST);
        this.publicTransfers = new FairShares(maxPublicTransfers, FairShares.Victim.IDLEST);
    }

    @Override
    public void fetch(FetchRequest request, StreamObserver<FilePiece> reply) {
        Caller kind = caller.get();
        FairShares.Share place = OpenCall.takePlace(
                isMember(kind) ? partyTransfers : publicTransfers,
                Refusal.FILE,
                "This coordinator is sending too many files. Try again later.");
        try {
            start(request, kind, (ServerCallStreamObserver<FilePiece>) reply, place::close);
        } catch (RuntimeException e) {
            place.close();
            throw e;
        }
    }

    private static boolean isMember(Caller caller) {
        return caller.isOneOf(Role.NODE, Role.COORDINATOR);
    }

    private void start(FetchRequest request, Caller kind, ServerCallStreamObserver<FilePiece> reply, Runnable done) {
        if (!isMember(kind) && !request.getFile().equals(Manifest.FILE)) {
            throw FailureReason.NOT_ALLOWED.because("Only nodes and coordinators of this party may fetch chunks.");
        }
        FileChannel file = open(path(request), request);
        int pieceBytes = isMember(kind) ? Limits.MAX_PIECE_BYTES : PUBLIC_PIECE_BYTES;
        FilePieces pieces = new FilePieces(file, request.getOffset(), pieceBytes);
        StreamSender.start(reply, StreamSender.sendingAll(pieces), pieces::close, done);
    }

    /** Opens a file of this snapshot for an outside caller whose right to it has been checked. */
    public static FilePieces publicPieces(SnapshotDirectory snapshot, FetchRequest request) {
        FileChannel file = open(file(snapshot, request.getFile()), request);
        return new FilePieces(file, request.getOffset(), PUBLIC_PIECE_BYTES);
    }

    private Path path(FetchRequest request) {
        Bytes32 digest = DeltaCodec.snapshotDigest(request.getSnapshotDigest());
        if (request.getFile().equals(Manifest.FILE)) {
            Path manifest = library.manifest(digest).path();
            return within(manifest.resolveSibling(""), manifest);
        }
        return file(library.find(digest), request.getFile());
    }

    /** Returns the path of a snapshot's file; fails with SNAPSHOT_INVALID if it is missing, or outside the snapshot's folder. */
    static Path file(SnapshotDirectory snapshot, String name) {
        return within(snapshot.folder(), snapshot.path(name));
    }

    /** A symbolic link in a snapshot from elsewhere must not expose other files, such as this process's keys. */
    private static Path within(Path folder, Path file) {
        Path name = folder.relativize(file);
        try {
            if (!file.toRealPath().startsWith(folder.toRealPath()) || !Files.isRegularFile(file)) {
                throw FailureReason.SNAPSHOT_INVALID.because(name + " is not a file within the snapshot's folder.");
            }
            return file;
        } catch (NoSuchFileException e) {
            throw FailureReason.SNAPSHOT_INVALID.because(name + " is missing on the coordinator's disk.");
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because(name + " cannot be read.")
                    .causedBy(e);
        }
    }

    /** Opens a snapshot file for a transfer, and checks that the requested offset is within the file. */
    private static FileChannel open(Path path, FetchRequest request) {
        try {
            FileChannel file = FileChannel.open(path, StandardOpenOption.READ);
            long totalBytes = file.size();
            if (request.getOffset() < 0 || request.getOffset() > totalBytes) {
                file.close();
                throw FailureReason.REQUEST_INVALID
                        .because("offset: " + Long.toUnsignedString(request.getOffset()) + " is beyond the file's "
                                + totalBytes + " bytes.")
                        .with("totalBytes", Long.toString(totalBytes));
            }
            return file;
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because(request.getFile() + " cannot be read.")
                    .causedBy(e);
        }
    }
}
