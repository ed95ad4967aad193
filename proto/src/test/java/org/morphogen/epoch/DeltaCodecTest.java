package org.morphogen.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.DeltaMessage;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SampleSnapshot;

/** Tests the digests, checks and messages of deltas. */
class DeltaCodecTest {
    private static final long SEED = 20261127;
    private static final Manifest MANIFEST = SampleSnapshot.manifest();
    private static final ChunkId ONE = new ChunkId("accounts", 0, 1);
    private static final ChunkId TWO = new ChunkId("accounts", 2, 0);

    /** The expected digests were computed by another program from the documented definition. */
    @Test
    void digestsAreAsTheyAreStated() {
        DeltaHeader bare = header(Bytes32.ZERO, List.of());
        assertThat(bare.epoch().digest().hex())
                .isEqualTo("961341104460c9c7a5515172aadf74cac3c83ec1525a10704b6f4ad92c8cd804");

        DeltaPiece piece = new DeltaPieceBuilder(ONE, Entries.ROW_BYTES)
                .add(1, Entries.difference(9))
                .add(3, Entries.difference(8))
                .build();
        assertThat(piece.digest().sha256().hex())
                .isEqualTo("c2ea3781b706d23407e754613a1880f5b4d0e90df5ea86d5bf07bf5c45028447");
        DeltaHeader full =
                header(hash(5), List.of(piece.digest(), new DeltaPieceDigest(new ChunkId("storage", 2, 0), hash(7))));
        assertThat(full.epoch().digest().hex())
                .isEqualTo("4fbdfe7a1e3ec1426823bb1cf95762b235556efaab3cfba5a1dfec1120ca2c2a");
        assertThat(full.epoch().number()).isEqualTo(5);
    }

    @Test
    void readsWhatItWrites() {
        Delta delta = sound();
        Delta read = DeltaCodec.read(DeltaCodec.write(delta), MANIFEST);

        assertThat(read.header()).isEqualTo(delta.header());
        assertThat(read.overflow()).isEqualTo(delta.overflow());
        assertThat(read.pieces().keySet()).isEqualTo(Set.of(ONE, TWO));
        assertThat(entries(read, ONE)).isEqualTo(entries(delta, ONE));
        assertThat(entries(read, TWO)).isEqualTo(entries(delta, TWO));
        read.check(MANIFEST, Set.of(ONE, TWO));
        assertThat(DeltaCodec.chunks(DeltaCodec.write(delta))).isEqualTo(Set.of(ONE, TWO));
        Epoch epoch = delta.header().epoch();
        assertThat(DeltaCodec.read(DeltaCodec.write(epoch))).isEqualTo(epoch);
    }

    @Test
    void aNodeWithSomeChunksNeedsOnlyTheirPieces() {
        Delta some = sound().only(Set.of(ONE));
        some.check(MANIFEST, Set.of(ONE));
        assertThat(some.header().epoch()).isEqualTo(sound().header().epoch());
        assertThatThrownBy(() -> some.check(MANIFEST, Set.of(ONE, TWO))).hasMessageContaining("missing");
    }

    @Test
    void piecesThatTheHeaderDoesNotStateAreRefused() {
        DeltaHeader header = sound().header();
        Delta other = Delta.of(header, OverflowChange.NONE, List.of(Entries.piece(ONE, 5), Entries.piece(TWO, 0, 255)));
        assertThatThrownBy(() -> other.check(MANIFEST, Set.of())).hasMessageContaining("digest");
        Delta more = Delta.of(header, OverflowChange.NONE, List.of(Entries.piece(new ChunkId("accounts", 1, 0), 5)));
        assertThatThrownBy(() -> more.check(MANIFEST, Set.of())).hasMessageContaining("lists no piece");
        List<DeltaPiece> twice = List.of(Entries.piece(ONE, 1), Entries.piece(ONE, 2));
        assertThatThrownBy(() -> Delta.of(header, OverflowChange.NONE, twice)).hasMessageContaining("twice");
    }

    @Test
    void headersOutOfOrderAreRefused() {
        DeltaPieceDigest one = new DeltaPieceDigest(ONE, hash(1));
        DeltaPieceDigest two = new DeltaPieceDigest(TWO, hash(1));
        assertThatThrownBy(() -> header(Bytes32.ZERO, List.of(two, one))).hasMessageContaining("ascending");
        assertThatThrownBy(() -> header(Bytes32.ZERO, List.of(one, one))).hasMessageContaining("ascending");
    }

    @Test
    void whatEntersTheOverflowMustFitItsTable() {
        refusesEntering(new OverflowEntry("blobs", 0, 1, new byte[18]), "no table blobs");
        refusesEntering(new OverflowEntry("accounts", 384, 1, new byte[18]), "past the end");
        refusesEntering(new OverflowEntry("accounts", 0, 1, new byte[17]), "not a valid row of account-32");
    }

    private static void refusesEntering(OverflowEntry entry, String why) {
        OverflowChange change = new OverflowChange(List.of(), List.of(entry));
        Delta delta = Delta.of(header(Bytes32.ZERO, List.of()), change, List.of());
        assertThatThrownBy(() -> delta.check(MANIFEST, Set.of())).hasMessageContaining(why);
    }

    /** Damaged messages are read, or refused with an exception that has a message. */
    @Test
    @Tag("slow")
    void garbledMessagesAreRefusedOrRead() {
        SplittableRandom random = new SplittableRandom(SEED);
        byte[] sound = DeltaCodec.write(sound()).toByteArray();
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = sound.clone();
            for (int change = random.nextInt(3); change >= 0; change--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            try {
                DeltaCodec.read(DeltaMessage.parseFrom(bytes), MANIFEST).check(MANIFEST, Set.of(ONE, TWO));
            } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
                assertThat(e).hasMessageMatching("(?s).+");
                refused++;
            }
        }
        assertThat(refused).as("seed %d", SEED).isPositive();
    }

    private static byte[] entries(Delta delta, ChunkId chunk) {
        return Objects.requireNonNull(delta.pieces().get(chunk)).entries();
    }

    private static Delta sound() {
        List<DeltaPiece> pieces = List.of(Entries.piece(ONE, 1, 3), Entries.piece(TWO, 0, 255));
        return Delta.of(
                header(hash(5), pieces.stream().map(DeltaPiece::digest).toList()),
                new OverflowChange(List.of(entry(3), entry(4)), List.of(entry(5))),
                pieces);
    }

    private static OverflowEntry entry(long firstRow) {
        return new OverflowEntry("accounts", firstRow, -firstRow, new byte[18]);
    }

    private static DeltaHeader header(Bytes32 overflow, List<DeltaPieceDigest> pieces) {
        return new DeltaHeader(
                hash(1), 5, new BlockInfo(17_000_005, hash(2), hash(4)), hash(3), overflow, new ArrayList<>(pieces));
    }

    /** Returns a hash of the bytes {@code first}, {@code first + 1} and so on. */
    private static Bytes32 hash(int first) {
        byte[] bytes = new byte[Bytes32.LENGTH];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (first + i);
        }
        return Bytes32.of(bytes);
    }
}
