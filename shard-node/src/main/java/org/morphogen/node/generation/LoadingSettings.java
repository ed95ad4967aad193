package org.morphogen.node.generation;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.node.epoch.EpochSettings;
import org.morphogen.node.handover.ChunkSender;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.transport.Backoff;
import org.morphogen.transport.TlsSettings;

/**
 * What the node needs for loading generations.
 *
 * @param memory memory for the chunks, shared by all generations of the node
 * @param tls certificates for connections to coordinators and other replicas
 * @param executor runs the callbacks of these connections
 * @param opener opens the files that receive downloaded bytes
 * @param backoff pauses between retries
 * @param epochs limits for a generation's epochs
 * @param copyPermits permits to copy chunks from other replicas, shared by all generations of the node
 * @param damagedChunks counts the chunks that were found damaged, in memory or on disk
 * @param parityRepairs counts those that were rebuilt from their parity
 */
public record LoadingSettings(
        RowMemory memory,
        TlsSettings tls,
        Executor executor,
        UnfinishedFile.Opener opener,
        Backoff backoff,
        EpochSettings epochs,
        Semaphore copyPermits,
        LongAdder damagedChunks,
        LongAdder parityRepairs) {
    /** Creates settings that let the node copy as many chunks from other replicas at once as it may send to them. */
    public LoadingSettings(
            RowMemory memory,
            TlsSettings tls,
            Executor executor,
            UnfinishedFile.Opener opener,
            Backoff backoff,
            EpochSettings epochs) {
        this(
                memory,
                tls,
                executor,
                opener,
                backoff,
                epochs,
                new Semaphore(ChunkSender.MAX_AT_ONCE, true),
                new LongAdder(),
                new LongAdder());
    }
}
