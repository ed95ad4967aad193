package org.morphogen.node.control;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.generation.HeldGenerations;
import org.morphogen.node.generation.RecoveryCommand;
import org.morphogen.node.handover.ChunkSender;
import org.morphogen.node.handover.DonorReplicas;
import org.morphogen.protocol.v1.ApplyResponse;
import org.morphogen.protocol.v1.ApplyStart;
import org.morphogen.protocol.v1.BeginAt;
import org.morphogen.protocol.v1.ChunkDigestsRequest;
import org.morphogen.protocol.v1.ChunkDigestsResponse;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.CopyPart;
import org.morphogen.protocol.v1.CopyRequest;
import org.morphogen.protocol.v1.KeepEpochRequest;
import org.morphogen.protocol.v1.KeepEpochResponse;
import org.morphogen.protocol.v1.ReadRowsRequest;
import org.morphogen.protocol.v1.ReadRowsResponse;
import org.morphogen.protocol.v1.RecoverRequest;
import org.morphogen.protocol.v1.RecoverResponse;
import org.morphogen.protocol.v1.RenewChunkRequest;
import org.morphogen.protocol.v1.RenewChunkResponse;
import org.morphogen.protocol.v1.RewindRequest;
import org.morphogen.protocol.v1.RewindResponse;
import org.morphogen.protocol.v1.WayRowNumbers;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.Endpoint;

/** Handles the leader's calls that read, change or copy the epochs of a generation. Thread-safe. */
final class EpochControl {
    /** Maximum size of the rows in one answer, so that the answer fits into a gRPC message. */
    private static final int MAX_ROW_BYTES = 3 << 20;

    /** Below the deadline of the leader's call, so that the leader learns why a delta is refused. */
    private static final Duration MAX_WAIT_FOR_ROOM = Duration.ofSeconds(5);

    private final HeldGenerations generations;
    private final Semaphore digesting = new Semaphore(1);
    private final ChunkSender sender;

    EpochControl(HeldGenerations generations, ChunkSender sender) {
        this.generations = generations;
        this.sender = sender;
    }

    /** Fails with STALE_TERM or REQUEST_INVALID unless the sender of a delta is the party's current leader. */
    void requireLeader(ApplyStart start) {
        generations.requireLeader(start.getTerm(), start.getParty());
    }

    ApplyResponse apply(DeltaReceiver.Received received) {
        var start = received.start();
        // Checks the sender again, since the party's leader may have changed after the delta's first message.
        requireLeader(start);
        HeldGeneration held = held(start.getGeneration());
        Delta delta;
        try {
            delta = DeltaCodec.read(start.getHeader(), received.overflow(), received.pieces(), manifest(held));
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
        store(held).awaitRoom(Set.copyOf(held.assignment().chunks()), MAX_WAIT_FOR_ROOM);
        // The leader and the assignment may have changed during the wait.
        requireLeader(start);
        Epoch head = store(held).apply(delta, new HashSet<>(held.assignment().chunks()));
        return ApplyResponse.newBuilder().setHead(DeltaCodec.write(head)).build();
    }

    RewindResponse rewind(RewindRequest request) {
        generations.requireLeader(request.getTerm(), request.getParty());
        Epoch head = store(held(request.getGeneration())).rewind(digest("digest", request.getDigest()));
        return RewindResponse.newBuilder().setHead(DeltaCodec.write(head)).build();
    }

    ReadRowsResponse read(ReadRowsRequest request) {
        generations.requireTerm(request.getTerm());
        generations.requireNoFault();
        HeldGeneration held = held(request.getGeneration());
        TableManifest table = manifest(held)
                .table(request.getTable())
                .orElseThrow(() -> FailureReason.TABLE_UNKNOWN.because("table: the generation has no such table."));
        long rows = request.getWaysList().stream()
                .mapToLong(WayRowNumbers::getRowsCount)
                .sum();
        if (rows * table.rowBytes() > MAX_ROW_BYTES) {
            throw FailureReason.REQUEST_TOO_LARGE
                    .because("rows: more than " + MAX_ROW_BYTES + " bytes.")
                    .with("limit", Integer.toString(MAX_ROW_BYTES / table.rowBytes()));
        }
        try (EpochTimeline.Pin at = store(held)
                .epochs()
                .pin(request.getEpoch(), request.getEpochMark().toByteArray())) {
            return new RowReading(held, table, at.epoch()).read(request.getWaysList());
        }
    }

    /**
     * Computes the SHA-256 digests of chunks' rows. Only one such call runs at a time, since each chunk takes seconds
     * of processor time; others fail with BUSY. Stops when the caller cancels.
     */
    ChunkDigestsResponse digests(ChunkDigestsRequest request) {
        generations.requireTerm(request.getTerm());
        generations.requireNoFault();
        HeldGeneration held = held(request.getGeneration());
        EpochStore store = store(held);
        if (!digesting.tryAcquire()) {
            throw FailureReason.BUSY.because("This node is computing other digests. Retry later.");
        }
        try (EpochTimeline.Pin at =
                store.epochs().pin(request.getEpoch(), request.getEpochMark().toByteArray())) {
            ChunkDigestsResponse.Builder response = ChunkDigestsResponse.newBuilder();
            for (ChunkId chunk : requestedChunks(request, held)) {
                if (Context.current().isCancelled()) {
                    break;
                }
                store.digest(chunk, at.epoch())
                        .ifPresent(sha256 -> response.addChunks(DeltaCodec.write(chunk, sha256)));
            }
            return response.build();
        } finally {
            digesting.release();
        }
    }

    private static List<ChunkId> requestedChunks(ChunkDigestsRequest request, HeldGeneration held) {
        Set<ChunkRef> named = Set.copyOf(request.getChunksList());
        return held.assignment().chunks().stream()
                .filter(chunk -> named.isEmpty() || named.contains(DeltaCodec.write(chunk)))
                .toList();
    }

    RenewChunkResponse renew(RenewChunkRequest request) {
        generations.requireNoFault();
        ChunkId chunk = chunk(request.getChunk());
        boolean renewed = request.getFromDisk()
                ? generations.reload(request.getTerm(), request.getParty(), request.getGeneration(), chunk)
                : generations.renew(
                        request.getTerm(),
                        request.getParty(),
                        request.getGeneration(),
                        chunk,
                        request.getOnlyIfDamaged());
        return RenewChunkResponse.newBuilder().setRenewed(renewed).build();
    }

    RecoverResponse recover(RecoverRequest request) {
        generations.recover(request.getParty(), request.getGeneration(), recovery(request));
        return RecoverResponse.getDefaultInstance();
    }

    private static RecoveryCommand recovery(RecoverRequest request) {
        try {
            return new RecoveryCommand(
                    new DonorReplicas.Named(
                            request.getTerm(),
                            request.getDonorsList().stream()
                                    .map(Endpoint::parse)
                                    .toList()),
                    request.hasBeginAt() ? Optional.of(beginning(request.getBeginAt())) : Optional.empty());
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        } catch (MorphogenException e) {
            throw invalid("donors: " + e.getMessage());
        }
    }

    private static RecoveryCommand.EpochRestart beginning(BeginAt message) {
        return new RecoveryCommand.EpochRestart(
                DeltaCodec.read(message.getEpoch()),
                message.getFoundDigest().isEmpty()
                        ? Optional.empty()
                        : Optional.of(DeltaCodec.bytes32("begin_at.found_digest", message.getFoundDigest())));
    }

    /**
     * Starts to send a chunk's rows to another replica, and returns. Call it on the gRPC call's own thread, before the
     * call's method returns: only then does gRPC accept the callbacks that are set here.
     */
    void copy(CopyRequest request, ServerCallStreamObserver<CopyPart> receiver) {
        generations.requireParty(request.getParty());
        generations.requireTerm(request.getTerm());
        generations.requireNoFault();
        HeldGeneration held = held(request.getGeneration());
        if (request.getWhatCase() != CopyRequest.WhatCase.CHUNK) {
            throw invalid("what: only chunks can be copied");
        }
        if (request.getFromEpoch() < 0) {
            throw invalid("from_epoch: exceeds 2^63 - 1");
        }
        ChunkId id = chunk(request.getChunk());
        EpochTimeline.Pin pin = pin(request, store(held).epochs());
        try {
            sender.send(held.chunk(id, pin.epoch()).orElseThrow(() -> notHeld("chunk", id)), pin, receiver);
        } catch (RuntimeException | Error e) {
            pin.close();
            throw e;
        }
    }

    /** Keeps the epoch readable that a chunk is sent at: the one that the caller names, or the oldest that it can use. */
    private static EpochTimeline.Pin pin(CopyRequest request, EpochTimeline epochs) {
        return (request.getEpochDigest().isEmpty()
                        ? epochs.pinOldestFrom(request.getFromEpoch())
                        : epochs.pin(digest("epoch_digest", request.getEpochDigest())))
                .orElseThrow(epochs::outsideWindow);
    }

    /** Keeps an epoch readable until the caller ends the call, or memory gets short. Call it like {@link #copy} on the gRPC call's own thread. */
    void keep(KeepEpochRequest request, ServerCallStreamObserver<KeepEpochResponse> caller) {
        generations.requireParty(request.getParty());
        generations.requireTerm(request.getTerm());
        generations.requireNoFault();
        EpochTimeline.Pin pin = store(held(request.getGeneration()))
                .epochs()
                .keep(request.getEpoch(), request.getEpochMark().toByteArray());
        caller.setOnCancelHandler(pin::close);
        caller.onNext(KeepEpochResponse.getDefaultInstance());
    }

    private static ChunkId chunk(ChunkRef message) {
        try {
            return new ChunkId(message.getTable(), message.getWay(), message.getIndex());
        } catch (IllegalArgumentException e) {
            throw invalid("chunk: " + e.getMessage());
        }
    }

    private HeldGeneration held(long generation) {
        return generations
                .find(generation)
                .orElseThrow(() -> FailureReason.GENERATION_UNKNOWN.because("generation: this node does not hold it."));
    }

    private static Manifest manifest(HeldGeneration held) {
        return held.manifest().orElseThrow(EpochControl::notReady);
    }

    private static EpochStore store(HeldGeneration held) {
        return held.store().orElseThrow(EpochControl::notReady);
    }

    private static MorphogenException notReady() {
        return FailureReason.NOT_SERVING.because("This node has not read its manifest and delta log yet. Retry later.");
    }

    static MorphogenException notHeld(String field, ChunkId id) {
        return FailureReason.CHUNK_NOT_HELD.because(
                field + ": this node does not hold chunk " + id + " (it may still be loading).");
    }

    private static Bytes32 digest(String field, ByteString bytes) {
        try {
            return DeltaCodec.bytes32(field, bytes);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static MorphogenException invalid(String what) {
        return FailureReason.REQUEST_INVALID.because(what + ".");
    }
}
