package org.morphogen.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.CodedOutputStream;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.node.carousel.Carousel;
import org.morphogen.node.control.NodeStateTracker;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.snapshot.ChunkId;

class EpochMetricsTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261127);

    @TempDir
    private Path folder;

    @Test
    void tellWhereTheEpochsAre() {
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), SEED, new TableSpec("t", 32, 3, 384, 256));
        try (Holder node = new Holder(0, folder.resolve("node"), 16 << 20);
                Carousel carousel = new Carousel(1, new ScalarEngine());
                SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new NodeMetrics(
                    registry,
                    "scalar",
                    new NodeStateTracker(node.generations()),
                    node.budget(),
                    carousel,
                    node.generations(),
                    () -> true);
            assertThat(registry.scrape())
                    .contains(
                            "morphogen_epoch_head NaN\n",
                            "morphogen_delta_log_bytes 0.0\n",
                            "morphogen_queue_seconds_count 0",
                            "morphogen_scan_seconds_bucket{le=\"0.25\"} 0",
                            "morphogen_zookeeper_connected 1.0\n");
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
            Chain chain = new Chain(snapshot, new SplittableRandom(SEED));
            long bytes = 0;
            long logged = 0;
            for (int block = 0; block < 3; block++) {
                Delta delta = chain.next(9);
                bytes += 512 + delta.entryBytes();
                bytes += delta.pieces().values().stream()
                        .mapToLong(piece -> 192 + 8L * piece.count())
                        .sum();
                logged += 8 + CodedOutputStream.computeMessageSize(1, DeltaCodec.write(delta));
                node.generations()
                        .find(1)
                        .flatMap(held -> held.store())
                        .orElseThrow()
                        .apply(delta, Set.<ChunkId>copyOf(snapshot.chunkIds()));
            }
            await().until(() -> registry.scrape().contains("morphogen_segments_behind 0.0\n"));
            assertThat(registry.scrape())
                    .contains(
                            "morphogen_epoch_head 10.0\n",
                            "morphogen_epoch_head_block "
                                    + (double) chain.head().block().number() + "\n",
                            "morphogen_epoch_oldest 7.0\n",
                            "morphogen_delta_written_bytes_total " + (double) logged + "\n",
                            "morphogen_checkpoint_written_bytes_total 0.0\n",
                            "morphogen_delta_memory_bytes " + (double) bytes + "\n")
                    .doesNotContain("morphogen_delta_log_bytes 0.0\n");
        }
    }
}
