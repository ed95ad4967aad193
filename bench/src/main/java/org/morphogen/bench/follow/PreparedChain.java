package org.morphogen.bench.follow;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SequenceWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * A simulated execution client whose blocks were made beforehand, so that computing their state roots takes no processor
 * time from the party that follows them. Thread-safe.
 */
public final class PreparedChain implements AutoCloseable {
    /** The snapshot's block, whose hash is all zeros. */
    public static final long FIRST_BLOCK = 1;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<StoredBlock> stored;
    private final SimulatedEthereumNode node;
    private BlockInfo head;

    /** A line of the file of blocks. The trace is deflated, and in Base64. */
    private record StoredBlock(ObjectNode header, String trace, ExpectedValues expected) {}

    /** Starts the execution client at the snapshot's block. */
    public PreparedChain(Path blocks, SnapshotDirectory snapshot) throws IOException {
        try (MappingIterator<StoredBlock> lines =
                JSON.readerFor(StoredBlock.class).readValues(blocks.toFile())) {
            stored = lines.readAll();
        }
        head = snapshot.manifest().block();
        node = new SimulatedEthereumNode(
                new GeneratedChain.Block(head, headerOfNow(stored.getFirst()), () -> "[]", ""));
    }

    /** Writes a made state as geth exports it, and closes the stream. */
    public static void export(int accounts, int slots, OutputStream out) throws IOException {
        GeneratedState.of(accounts, slots, 0).write(out, List.of());
    }

    /** Writes a file with blocks that follow the snapshot of that state. */
    public static void write(
            int accounts, int slots, SnapshotDirectory snapshot, BlockWrites writes, int blocks, Path file)
            throws IOException {
        GeneratedState state = GeneratedState.of(accounts, slots, 0);
        NewSlots newSlots = new NewSlots(state);
        try (GeneratedChain chain = new GeneratedChain(state, snapshot);
                SequenceWriter lines =
                        JSON.writer().withRootValueSeparator("\n").writeValues(file.toFile())) {
            for (int i = 0; i <= blocks; i++) {
                GeneratedChain.Block block = i == 0 ? chain.first() : chain.next(writes, newSlots);
                lines.write(
                        new StoredBlock(block.header(), deflate(block.trace().get()), chain.lastWritten()));
            }
        }
    }

    public URI url() {
        return node.url();
    }

    public synchronized long head() {
        return head.number();
    }

    public ExpectedValues expected(long block) {
        return stored.get((int) (block - FIRST_BLOCK)).expected();
    }

    /** Publishes the blocks up to this number, as far as there are any. They get today's time, and so new hashes. */
    public synchronized void extendTo(long block) {
        while (head.number() < Math.min(block, FIRST_BLOCK + stored.size() - 1)) {
            StoredBlock next = stored.get((int) (head.number() + 1 - FIRST_BLOCK));
            GeneratedChain.Block sealed = GeneratedChain.Block.sealed(
                    headerOfNow(next).put("parentHash", head.hash().toString()), () -> inflate(next.trace()), "");
            node.publish(sealed);
            head = sealed.info();
        }
    }

    private static ObjectNode headerOfNow(StoredBlock block) {
        return block.header().put("timestamp", "0x" + Long.toHexString(System.currentTimeMillis() / 1000));
    }

    private static String deflate(String trace) throws IOException {
        try (InputStream in =
                new DeflaterInputStream(new ByteArrayInputStream(trace.getBytes(StandardCharsets.UTF_8)))) {
            return Base64.getEncoder().encodeToString(in.readAllBytes());
        }
    }

    private static String inflate(String trace) {
        try (InputStream in = new InflaterInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(trace)))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        node.close();
    }
}
