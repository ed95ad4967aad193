package org.morphogen.deploy.cluster;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.morphogen.node.ShardNode;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.generation.HeldGenerations;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.snapshot.ChunkId;

/** Memory fails without a call, so tests reach behind the methods of a node in their own JVM. */
public final class NodeMemory {
    private NodeMemory() {}

    public static HeldGenerations generations(ShardNode node) throws ReflectiveOperationException {
        return (HeldGenerations) field(field(node, "condition"), "generations");
    }

    private static Object field(Object of, String name) throws ReflectiveOperationException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(of);
    }

    /** Changes the rows of a chunk of the first generation. */
    public static void change(HeldGenerations node, ChunkId chunk, Consumer<byte[]> change) {
        try (ChunkLease lease = node.find(1)
                .flatMap(held -> held.chunk(chunk))
                .flatMap(LiveChunk::lease)
                .orElseThrow()) {
            byte[] rows = new byte[(int) lease.rows().bytes()];
            lease.rows().read(0, lease.rows().rows(), rows, 0);
            change.accept(rows);
            lease.rows().write(ByteBuffer.wrap(rows), 0);
        }
    }
}
