package org.morphogen.node.pull;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.server.part.ChunkParts;

/**
 * A chunk of which some parts are on disk, some are being fetched, and some are missing. Parts come in any order, each
 * to its place in the file. After a restart, the digests tell which ones are there. Thread-safe.
 */
public final class ArrivingChunk implements AutoCloseable {
    private final ChunkDownloader.Target target;
    private final ChunkParts parts;
    private final byte[] sha256s;
    private final UnfinishedFile file;
    private final BitSet present = new BitSet();
    private final BitSet fromCoordinators = new BitSet();
    private final BitSet fromNodes = new BitSet();
    /** What other nodes have or will have soon, so that coordinators need not send it again. */
    private final Map<PartSource, BitSet> elsewhere = new HashMap<>();

    private Optional<IOException> diskFailure = Optional.empty();
    private RuntimeException failure = FailureReason.UNAVAILABLE.because("Downloading was stopped.");

    private ArrivingChunk(ChunkDownloader.Target target, byte[] sha256s, UnfinishedFile file) {
        this.target = target;
        this.parts = target.parts();
        this.sha256s = sha256s;
        this.file = file;
    }

    /**
     * Opens the file that receives the chunk, and looks for parts that are there already.
     *
     * @param sha256s the digests of all parts, one after another
     */
    static ArrivingChunk open(ChunkDownloader.Target target, byte[] sha256s, UnfinishedFile.Opener opener)
            throws IOException {
        UnfinishedFile file = opener.open(target.part());
        try {
            if (file.length() > target.parts().bytes()) {
                file.clear();
            }
            ArrivingChunk chunk = new ArrivingChunk(target, sha256s, file);
            chunk.findPresent(target.part());
            return chunk;
        } catch (IOException | RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    private void findPresent(Path path) throws IOException {
        long length = Files.exists(path) ? Files.size(path) : 0;
        for (int part = 0; part < parts.count() && parts.offset(part) + parts.length(part) <= length; part++) {
            if (isRight(part, parts.read(path, part))) {
                present.set(part);
            }
        }
    }

    /** Whether these are the rows of a part. */
    boolean isRight(int part, byte[] rows) {
        return Sha256.of(rows).equals(Bytes32.read(sha256s, part * Bytes32.LENGTH));
    }

    /**
     * Returns a missing part for the caller to fetch from a coordinator. Waits while others fetch all that is missing,
     * or other nodes have it, since that may fail. Empty when the chunk is complete, or the disk has failed.
     */
    synchronized OptionalInt nextFromCoordinator() throws InterruptedException {
        while (!isOver()) {
            BitSet taken = taken();
            elsewhere.values().forEach(taken::or);
            OptionalInt part = IntStream.range(0, parts.count())
                    .map(i -> target.replicas().part(i, parts.count()))
                    .filter(candidate -> !taken.get(candidate))
                    .findFirst();
            if (part.isPresent()) {
                fromCoordinators.set(part.getAsInt());
                return part;
            }
            wait();
        }
        return OptionalInt.empty();
    }

    /**
     * Returns a missing part for the caller to fetch from a node that has {@code theirs}; empty if there is none now.
     */
    synchronized OptionalInt nextFromNode(PartList theirs) {
        BitSet useful = BitSet.valueOf(theirs.getPresent().toByteArray());
        useful.andNot(taken());
        int part = useful.nextSetBit(0);
        if (isOver() || part < 0 || part >= parts.count()) {
            return OptionalInt.empty();
        }
        fromNodes.set(part);
        return OptionalInt.of(part);
    }

    private BitSet taken() {
        BitSet taken = (BitSet) present.clone();
        taken.or(fromCoordinators);
        taken.or(fromNodes);
        return taken;
    }

    /** Writes the right rows of a part to disk. If that fails, nothing more is fetched. */
    void write(int part, byte[] rows) {
        try {
            synchronized (file) {
                file.write(parts.offset(part), ByteBuffer.wrap(rows));
            }
            synchronized (this) {
                present.set(part);
            }
        } catch (IOException e) {
            synchronized (this) {
                diskFailure = Optional.of(e);
            }
        }
    }

    /** Ends what the caller began with one of the next parts, whether the part has come or others must fetch it. */
    synchronized void release(int part) {
        fromCoordinators.clear(part);
        fromNodes.clear(part);
        notifyAll();
    }

    /** Takes note of what another node has and will have soon; of nothing, if it does not answer. */
    synchronized void note(PartSource node, PartList theirs) {
        BitSet claimed = BitSet.valueOf(theirs.getPresent().toByteArray());
        claimed.or(BitSet.valueOf(theirs.getComing().toByteArray()));
        elsewhere.put(node, claimed);
        notifyAll();
    }

    /** Takes note of why a part did not come. */
    synchronized void failed(RuntimeException why) {
        failure = why;
    }

    /** Waits some time, but not longer than until nothing more is to be fetched. */
    synchronized void pause(Duration time) throws InterruptedException {
        long untilNanos = System.nanoTime() + time.toNanos();
        for (long left = time.toMillis(); left > 0 && !isOver(); ) {
            wait(left);
            left = (untilNanos - System.nanoTime()) / 1_000_000;
        }
    }

    /** Whether nothing more is to be fetched: the chunk is complete, or the disk has failed. */
    synchronized boolean isOver() {
        return diskFailure.isPresent() || missingBytes() == 0;
    }

    /** Returns how many bytes are not on disk yet. */
    synchronized long missingBytes() {
        long missing = 0;
        for (int part = present.nextClearBit(0); part < parts.count(); part = present.nextClearBit(part + 1)) {
            missing += parts.length(part);
        }
        return missing;
    }

    /** Returns how many bytes are on disk. */
    public long presentBytes() {
        return parts.bytes() - missingBytes();
    }

    /** Returns which parts other nodes can have from this one, now or soon. */
    public synchronized PartList list() {
        return PartList.newBuilder()
                .setPresent(ByteString.copyFrom(present.toByteArray()))
                .setComing(ByteString.copyFrom(fromCoordinators.toByteArray()))
                .build();
    }

    /** Whether a part is on disk. */
    public synchronized boolean has(int part) {
        return present.get(part);
    }

    /**
     * Returns when the whole chunk is on disk, where it survives a crash. Fails if parts are missing.
     *
     * @throws IOException if this machine's disk is the reason
     */
    void complete() throws IOException {
        synchronized (this) {
            if (diskFailure.isPresent()) {
                throw diskFailure.get();
            }
            if (missingBytes() > 0) {
                throw failure;
            }
        }
        file.sync();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
