package org.morphogen.node.round;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.protocol.v1.HoldRoundRequest;
import org.morphogen.protocol.v1.HoldRoundResponse;
import org.morphogen.protocol.v1.RoundPublication;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundTable;
import org.morphogen.runtime.disk.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rounds that this node holds. Publications are on its disk; tables are in its memory alone, and are made again after a
 * restart, when the leader asks for them. A round ends when the leader says so, or at the time that it has named before.
 * Thread-safe; one table is made at a time.
 */
public final class HeldRounds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeldRounds.class);
    private static final Duration TIDY_EVERY = Duration.ofMinutes(1);

    private final Path folder;
    private final RowMemory memory;
    private final InstantSource clock;
    private final Map<RoundId, TableRows> tables = new ConcurrentHashMap<>();
    private final Object making = new Object();
    private Instant tidiedAt;
    private boolean closed;

    /** Creates an object for the rounds in a folder, and removes those that have ended there. */
    public HeldRounds(Path folder, RowMemory memory, InstantSource clock) {
        this.folder = folder;
        this.memory = memory;
        this.clock = clock;
        this.tidiedAt = clock.instant();
        removeEnded();
    }

    /**
     * Does what the leader asks for a round: keeps it, and makes its table if the request says that all is there. Returns what
     * this node lacks for that.
     */
    public HoldRoundResponse hold(HoldRoundRequest request) {
        RoundId id = RoundId.of(request.getId().toByteArray());
        List<Bytes32> publications = request.getPublicationsList().stream()
                .map(RoundPublication::getSha256)
                .map(HeldRounds::digest)
                .toList();
        Optional<HoldRoundResponse> known = keep(id, request.getEnds(), publications, request.getComplete());
        if (known.isPresent()) {
            return known.get();
        }
        synchronized (making) {
            TableRows made = tables.get(id);
            return made == null ? make(id, publications, request.getRowBytes()) : response(made);
        }
    }

    /** Returns what this node has of a round, or lacks; empty if it has all that it needs to make the table. */
    private synchronized Optional<HoldRoundResponse> keep(
            RoundId id, long ends, List<Bytes32> publications, boolean complete) {
        TableRows made = tables.get(id);
        if (made != null) {
            return Optional.of(response(made));
        }
        if (tidiedAt.plus(TIDY_EVERY).isBefore(clock.instant())) {
            tidiedAt = clock.instant();
            removeEnded();
        }
        RoundFolder round = RoundFolder.of(folder, id);
        if (!round.exists()) {
            round.create(ends);
        }
        List<Bytes32> lacking = publications.stream()
                .filter(publication -> !Files.exists(round.publication(publication)))
                .toList();
        return lacking.isEmpty() && complete ? Optional.empty() : Optional.of(lacking(lacking));
    }

    private static HoldRoundResponse response(TableRows made) {
        return HoldRoundResponse.newBuilder().setTable(made.info()).build();
    }

    private static HoldRoundResponse lacking(List<Bytes32> publications) {
        HoldRoundResponse.Builder response = HoldRoundResponse.newBuilder();
        publications.forEach(publication -> response.addLacking(ByteString.copyFrom(publication.bytes())));
        return response.build();
    }

    private HoldRoundResponse make(RoundId id, List<Bytes32> publications, int rowBytes) {
        requireOpen();
        RoundFolder round = RoundFolder.of(folder, id);
        List<Bytes32> damaged = removeDamaged(round, publications);
        if (!damaged.isEmpty()) {
            return lacking(damaged);
        }
        try (PublicationFiles records = new PublicationFiles(
                publications.stream().map(round::publication).toList(), rowBytes)) {
            RoundTable table = RoundTable.make(RoundTable.master(id, publications), records);
            TableRows rows = TableRows.load(table, rowBytes, round.table(), memory);
            add(id, rows);
            LOG.info("Round {}: built a table for {} records", id, records.count());
            return response(rows);
        } catch (IOException e) {
            throw StorageFailures.failed("build the table in", round.path(), e);
        }
    }

    private synchronized void requireOpen() {
        if (closed) {
            throw FailureReason.UNAVAILABLE.because("This node is stopping.");
        }
    }

    /** Makes a table readable, unless its round was dropped while it was made. */
    private synchronized void add(RoundId id, TableRows rows) {
        if (closed || !RoundFolder.of(folder, id).exists()) {
            rows.release();
            throw unknown();
        }
        tables.put(id, rows);
    }

    private static List<Bytes32> removeDamaged(RoundFolder round, List<Bytes32> publications) {
        List<Bytes32> damaged = new ArrayList<>();
        for (Bytes32 publication : publications) {
            Path file = round.publication(publication);
            try {
                if (!Sha256.of(file).equals(publication)) {
                    LOG.warn("{} is damaged; another node will be asked for it", file);
                    Files.delete(file);
                    damaged.add(publication);
                }
            } catch (IOException e) {
                throw StorageFailures.failed("read", file, e);
            }
        }
        return damaged;
    }

    /** Begins to receive a publication of a round that this node holds. Fails with ROUND_UNKNOWN if it does not. */
    public ArrivingPublication arrival(RoundId id, Bytes32 sha256) {
        return ArrivingPublication.begin(folder(id), sha256);
    }

    /** Returns the file with a publication; fails with ROUND_UNKNOWN if this node lacks it. */
    public Path publication(RoundId id, Bytes32 sha256) {
        Path file = folder(id).publication(sha256);
        if (!Files.exists(file)) {
            throw unknown();
        }
        return file;
    }

    private RoundFolder folder(RoundId id) {
        RoundFolder round = RoundFolder.of(folder, id);
        if (!round.exists()) {
            throw unknown();
        }
        return round;
    }

    /** Returns the table of a round; fails with ROUND_UNKNOWN while there is none. */
    TableRows table(RoundId id) {
        TableRows table = tables.get(id);
        if (table == null) {
            throw unknown();
        }
        return table;
    }

    static MorphogenException unknown() {
        return FailureReason.ROUND_UNKNOWN.because("This node does not have that round (it may still be loading).");
    }

    /** Removes a round from memory, once no scan uses it any more, and from the disk. */
    public synchronized void drop(RoundId id) {
        TableRows table = tables.remove(id);
        if (table != null) {
            table.release();
        }
        RoundFolder.of(folder, id).remove();
    }

    private void removeEnded() {
        try {
            DurableFile.createFolders(folder);
            try (Stream<Path> rounds = Files.list(folder)) {
                for (Path round : rounds.toList()) {
                    if (new RoundFolder(round).ends() < clock.instant().getEpochSecond()) {
                        drop(RoundId.parse(String.valueOf(round.getFileName())));
                    }
                }
            }
        } catch (IOException e) {
            throw StorageFailures.failed("tidy", folder, e);
        }
    }

    static Bytes32 digest(ByteString bytes) {
        if (bytes.size() != Bytes32.LENGTH) {
            throw FailureReason.REQUEST_INVALID.because("sha256: must be " + Bytes32.LENGTH + " bytes.");
        }
        return Bytes32.of(bytes.toByteArray());
    }

    /** Frees the memory of all tables. Waits for one that is being made. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        synchronized (making) {
            tables.values().forEach(TableRows::release);
            tables.clear();
        }
    }
}
