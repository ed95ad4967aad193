package org.morphogen.bench.endurance;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.morphogen.bench.follow.PreparedChain;
import org.morphogen.bench.measure.FileSizes;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.ChunkReplicas;
import org.morphogen.protocol.v1.DigestsPart;
import org.morphogen.protocol.v1.DigestsRequest;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.transport.TlsSettings;

/** Restarts a party's only node, counts what it reads, and compares its chunks with those from before. */
record Restarts(
        LocalParty party, PartyAdminClient admin, PreparedChain chain, PlainReadCheck reads, Findings findings) {
    /** Blocks that may come until the node writes a checkpoint. The block of the digests must stay in the window. */
    static final int MAX_BLOCKS = 48;

    List<Outcome.Restart> run() throws IOException, InterruptedException {
        long block = chain.head();
        Map<ChunkRef, ByteString> before = digests(block);
        node().stop();
        Outcome.Restart stopped = start("SIGTERM");
        compare(before, block);

        awaitCheckpoint(block + MAX_BLOCKS);
        node().kill();
        Outcome.Restart killed =
                start(isInCheckpoint() ? "kill -9 within a checkpoint" : "kill -9 between checkpoints");
        compare(before, block);
        return List.of(stopped, killed);
    }

    private void awaitCheckpoint(long lastBlock) throws InterruptedException {
        long beginNanos = System.nanoTime();
        for (long polls = 0; !isInCheckpoint() && chain.head() < lastBlock; polls++) {
            // A small chunk is written within milliseconds, so the folder is polled far more often than the status.
            if (polls % 16 == 0) {
                chain.extendTo(serving().getHead().getBlockNumber() + 1);
            }
            Waiting.requireTimeLeft("a checkpoint", beginNanos);
            Thread.sleep(1);
        }
    }

    private boolean isInCheckpoint() {
        return FileSizes.of(party.nodeData(0)).keySet().stream()
                .anyMatch(file -> file.toString().endsWith(".checkpoint.tmp"));
    }

    private Outcome.Restart start(String how) throws IOException, InterruptedException {
        long logBytes = FileSizes.sum(FileSizes.ofDeltaLog(party.nodeData(0)));
        long beginNanos = System.nanoTime();
        party.startNode(0);
        // The view may not show the outage yet, but only a node that is back can take another block.
        chain.extendTo(chain.head() + 1);
        Waiting.until("the node's restart", () -> {
            node().requireAlive();
            return serving().getHead().getBlockNumber() == chain.head()
                    && admin.nodes().getFirst().getState() == NodeInfo.State.READY;
        });
        Outcome.Restart restart = new Outcome.Restart(
                how,
                (System.nanoTime() - beginNanos) / 1e9,
                ProcessMeter.ioCounter(node().pid(), "rchar"),
                admin.nodes().getFirst().getMemoryUsedBytes(),
                logBytes);
        ServedGeneration serving = serving();
        findings.checkRead("a read after a restart", () -> reads.isRight(serving.getGeneration(), serving.getHead()));
        return restart;
    }

    private void compare(Map<ChunkRef, ByteString> before, long block) {
        if (before.isEmpty()
                || before.containsValue(ByteString.EMPTY)
                || !digests(block).equals(before)) {
            findings.fault("digests differ after a restart, or are missing", "");
        }
    }

    private Map<ChunkRef, ByteString> digests(long block) {
        return new AdminClient(List.of(party.coordinator()), TlsSettings.NONE, Waiting.TIMEOUT)
                .ask(stub -> Streams.stream(stub.withDeadlineAfter(Waiting.TIMEOUT)
                                .digests(DigestsRequest.newBuilder()
                                        .setBlockNumber(block)
                                        .build()))
                        .filter(DigestsPart::hasChunk)
                        .map(DigestsPart::getChunk)
                        .collect(Collectors.toMap(
                                ChunkReplicas::getChunk,
                                chunk -> chunk.getReplicas(0).getSha256())));
    }

    private ServedGeneration serving() {
        return admin.status().getView().getServing();
    }

    private ChildProcess node() {
        return party.nodeProcess(0).orElseThrow();
    }
}
