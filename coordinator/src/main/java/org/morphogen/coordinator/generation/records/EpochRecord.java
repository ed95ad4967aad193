package org.morphogen.coordinator.generation.records;

import java.util.Optional;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ManifestFile;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * The record in ZooKeeper of an epoch and the block whose state it is.
 *
 * @param epoch counts from 0 within a generation; 0 is the snapshot itself
 * @param digest digest of the snapshot and all deltas up to this epoch
 * @param block number, hash and state root
 * @param overflow digest of the keys without a row; zeros while there are none
 */
public record EpochRecord(long epoch, Bytes32 digest, BlockInfo block, Bytes32 overflow) {
    public EpochRecord {
        if (epoch < 0) {
            throw new IllegalArgumentException("epoch: counts from 0");
        }
    }

    /** Returns the record of epoch 0, which is the state of the snapshot that a generation began with. */
    public static EpochRecord base(Bytes32 snapshot, BlockInfo block) {
        return of(Epoch.base(0, snapshot, block));
    }

    /** Returns the record of the epoch that a snapshot holds: 0, or a later one if it was saved from a running party. */
    public static EpochRecord of(SnapshotDirectory snapshot) {
        return of(Epoch.of(snapshot.digest(), snapshot.manifest()));
    }

    /** Returns the record of epoch 0 if a snapshot holds a later one; fails with SNAPSHOT_INVALID if nothing tells it. */
    public static Optional<EpochRecord> before(SnapshotDirectory snapshot) {
        ManifestFile first = snapshot.first();
        return first.digest().equals(snapshot.digest())
                ? Optional.empty()
                : Optional.of(base(first.digest(), first.manifest().block()));
    }

    /** Converts an epoch to its record in ZooKeeper. */
    public static EpochRecord of(Epoch epoch) {
        return new EpochRecord(epoch.number(), epoch.digest(), epoch.block(), epoch.overflow());
    }

    public Epoch toEpoch() {
        return new Epoch(epoch, digest, block, overflow);
    }

    /** Returns the epoch as a protocol message. */
    public EpochBinding binding() {
        return DeltaCodec.write(toEpoch());
    }
}
