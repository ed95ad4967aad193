package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.morphogen.epoch.Epoch;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.Latches;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;

/**
 * Writes a node's folder, and halts in the middle of its second round of checkpoints. Run on a release's jars, it makes
 * the archive for {@link ReleasedDataTest}. Arguments: the node's folder, a working folder.
 */
final class HalfCheckpointMain {
    static final int WINDOW = 4;
    /** Has a line for each epoch of the window and each chunk: the epoch's digest, the chunk and its digest. */
    static final String DIGESTS = "digests.txt";

    private static final long SEED = 50;
    private static final int FATAL_CHECKPOINT = 7;

    private HalfCheckpointMain() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path folder = Path.of(args[0]);
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(Path.of(args[1]), SEED, new TableSpec("t", 64, 1, 512, 128, true));
        Chain chain = new Chain(snapshot, new SplittableRandom(SEED));
        CountDownLatch begun = new CountDownLatch(FATAL_CHECKPOINT);
        EpochSettings settings = new EpochSettings(WINDOW, 1 << 20, 80 << 10, step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_BEGUN) {
                begun.countDown();
                if (begun.getCount() == 0) {
                    Latches.await(new CountDownLatch(1));
                }
            }
        });
        try (Holder node = new Holder(0, folder, 16 << 20, UnfinishedDiskFile::open, settings);
                SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.awaitComplete(1);
            EpochStore store = node.generations().find(1).orElseThrow().store().orElseThrow();
            for (int block = 1; !begun.await(50, TimeUnit.MILLISECONDS); block++) {
                if (block % 10 == 0) {
                    chain.rewind(chain.epochs().reversed().get(1));
                    store.rewind(chain.head().digest());
                }
                store.apply(chain.next(30), Set.copyOf(snapshot.chunkIds()));
            }
            List<String> lines = new ArrayList<>();
            for (Epoch epoch : chain.epochs().reversed().subList(0, WINDOW)) {
                snapshot.chunkIds().forEach(id -> lines.add(epoch.digest() + " " + id + " " + chain.digest(epoch, id)));
            }
            Files.write(folder.resolve(DIGESTS), lines);
            Runtime.getRuntime().halt(0);
        }
    }
}
