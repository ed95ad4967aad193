package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.fixture.DonorProxy;
import org.morphogen.node.fixture.FullDisk;
import org.morphogen.node.fixture.Latches;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.protocol.v1.CopyPart;
import org.morphogen.transport.Endpoint;

/**
 * Donors that fail, send wrong data or hang, and full disks: nothing wrong is ever loaded, and the copy succeeds in the
 * end.
 */
class ChunkCopierFaultsTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261204);

    @TempDir
    private Path folder;

    private Pair pair;

    @BeforeEach
    void start() {
        pair = new Pair(folder, SEED);
        pair.outgrowTheLog();
    }

    @AfterEach
    void stop() {
        pair.close();
    }

    /** How a donor tampers with the parts of a copy. The copy of a narrow chunk has a start, one piece and an end. */
    enum Lie {
        BREAKS_OFF("cut") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                if (part.hasEnd()) {
                    throw new DonorProxy.Broken();
                }
                to.onNext(part);
            }
        },
        FLIPS_A_BIT("checksum") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                if (part.getPartCase() == CopyPart.PartCase.DATA) {
                    byte[] data = part.getData().toByteArray();
                    data[data.length / 2] ^= 4;
                    to.onNext(CopyPart.newBuilder()
                            .setData(ByteString.copyFrom(data))
                            .build());
                } else {
                    to.onNext(part);
                }
            }
        },
        ENDS_EARLY("ended") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                if (!part.hasEnd()) {
                    to.onNext(part);
                }
            }
        },
        LEAVES_A_PIECE_OUT("ended at") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                if (index != 1) {
                    to.onNext(part);
                }
            }
        },
        SENDS_A_PIECE_TWICE("more than") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                to.onNext(part);
                if (part.getPartCase() == CopyPart.PartCase.DATA) {
                    to.onNext(part);
                }
            }
        },
        SENDS_NOTHING_FOR_A_PIECE("sent 0 bytes") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                if (index == 1) {
                    to.onNext(CopyPart.newBuilder().setData(ByteString.EMPTY).build());
                }
                to.onNext(part);
            }
        },
        STATES_ANOTHER_LENGTH("bytes of rows, not") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                CopyPart.Builder changed = part.toBuilder();
                if (part.hasStart()) {
                    changed.getStartBuilder().setTotalBytes(1L << 40);
                }
                to.onNext(changed.build());
            }
        },
        FORGETS_THE_START("did not send the epoch first") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                if (index > 0) {
                    to.onNext(part);
                }
            }
        },
        GIVES_AN_EPOCH_FROM_LONG_AGO("older epoch") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                CopyPart.Builder changed = part.toBuilder();
                if (part.hasStart()) {
                    changed.getStartBuilder().getEpochBuilder().setEpoch(1);
                }
                to.onNext(changed.build());
            }
        },
        NUMBERS_ITS_EPOCH_AHEAD("a different number or block") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                CopyPart.Builder changed = part.toBuilder();
                if (part.hasStart()) {
                    changed.getStartBuilder()
                            .getEpochBuilder()
                            .setEpoch(part.getStart().getEpoch().getEpoch() + 1000);
                }
                to.onNext(changed.build());
            }
        },
        GIVES_NO_EPOCH("invalid data") {
            @Override
            void send(int index, CopyPart part, StreamObserver<CopyPart> to) {
                CopyPart.Builder changed = part.toBuilder();
                if (part.hasStart()) {
                    changed.getStartBuilder().clearEpoch();
                }
                to.onNext(changed.build());
            }
        };

        private final String problem;

        Lie(String problem) {
            this.problem = problem;
        }

        abstract void send(int index, CopyPart part, StreamObserver<CopyPart> to);
    }

    @ParameterizedTest
    @EnumSource(Lie.class)
    @Tag("slow")
    void wrongDataOfADonorIsNotLoaded(Lie lie) throws IOException {
        try (DonorProxy liar = new DonorProxy(pair.donor().endpoint())) {
            liar.tamper(lie::send);
            restartReceiver(liar.endpoint());
            pair.receiver().holder().awaitProblem(1, lie.problem);
            assertThat(pair.status().getChunksReady()).isZero();
            assertThat(pair.receiverFiles(".checkpoint")).isEmpty();
            // The next donor in the list is tried.
            pair.recover(pair.leader().donors(liar.endpoint(), pair.donor().endpoint()));
            pair.awaitComplete();
            pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
            assertThat(pair.receiverFiles(".tmp")).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void anUnknownEpochIsNoProblemAndCausesARetry() {
        try (DonorProxy ahead = new DonorProxy(pair.donor().endpoint())) {
            AtomicInteger refused = new AtomicInteger();
            ahead.tamper((index, part, to) -> {
                CopyPart.Builder changed = part.toBuilder();
                if (part.hasStart() && refused.incrementAndGet() < 20) {
                    changed.getStartBuilder()
                            .getEpochBuilder()
                            .setDigest(DeltaCodec.bytes(Bytes32.of(new byte[Bytes32.LENGTH])));
                }
                to.onNext(changed.build());
            });
            restartReceiver(ahead.endpoint());
            while (refused.get() < 20) {
                assertThat(pair.status().getProblem()).isEmpty();
            }
            pair.awaitComplete();
            assertThat(refused.get()).isGreaterThan(20);
            pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
        }
    }

    @Test
    @Tag("slow")
    void aDonorThatStopsIsReplacedByAnother() {
        try (QueryNode second = pair.another("second")) {
            pair.bringToHead(second);
            AtomicInteger pieces = new AtomicInteger();
            Endpoint first = pair.donor().endpoint();
            CountDownLatch dead = new CountDownLatch(1);
            pair.watch(step -> {
                if (step == CrashPointListener.Step.CHECKPOINT_BEGUN && pieces.incrementAndGet() == 9) {
                    pair.donor().close();
                    dead.countDown();
                }
            });
            restartReceiver(pair.donor().endpoint());
            Latches.await(dead);
            pair.recover(pair.leader().donors(first, second.endpoint()));
            pair.awaitComplete();
            pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
        }
    }

    @Test
    @Tag("slow")
    void rowsThatHaveComeCountBeforeTheChunkIsWhole() {
        CountDownLatch rest = new CountDownLatch(1);
        try (DonorProxy slow = new DonorProxy(pair.donor().endpoint())) {
            slow.tamper((index, part, to) -> {
                if (part.hasEnd()) {
                    Latches.await(rest);
                }
                to.onNext(part);
            });
            restartReceiver(slow.endpoint());

            await().until(() -> pair.status().getBytesArrived() > 0);
            assertThat(pair.status().getBytesReady()).isZero();

            rest.countDown();
            pair.awaitComplete();
            assertThat(pair.status().getBytesArrived()).isZero();
        } finally {
            rest.countDown();
        }
    }

    @Test
    @Tag("slow")
    void aFullDiskIsReportedAndLeftEmptyUntilThereIsRoom() throws IOException {
        FullDisk disk = new FullDisk(Long.MAX_VALUE);
        pair.stopReceiver();
        pair.disk(disk);
        pair.startReceiver();
        pair.holdSnapshot();
        disk.fill(6000);
        recover(pair.snapshot().base(), pair.donor().endpoint());
        pair.receiver().holder().awaitProblem(1, "No space left on device");
        assertThat(pair.status().getChunksReady()).isZero();
        assertThat(pair.receiverFiles(".checkpoint")).isEmpty();
        // The node applies blocks meanwhile, so that it can go on from here.
        pair.leader().catchUp(pair.receiverStore());
        pair.leader().blocks(Pair.WINDOW, pair.donorStore(), pair.receiverStore());
        disk.makeRoom();
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
        assertThat(pair.receiverFiles(".tmp")).isEmpty();
    }

    private void restartReceiver(Endpoint... donors) {
        pair.holdSnapshot();
        recover(pair.snapshot().base(), donors);
        pair.leader().catchUp(pair.receiverStore());
    }

    private void recover(Epoch found, Endpoint... donors) {
        pair.recover(pair.leader().restartAt(pair.donorStore(), found, donors));
    }
}
