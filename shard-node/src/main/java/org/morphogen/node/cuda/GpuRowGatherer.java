package org.morphogen.node.cuda;

import com.google.common.collect.Lists;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.morphogen.node.memory.RowGatherer;

/** Reads single rows of a GPU's chunks with one launch for every 4 MiB, which is more than a plain read has. */
record GpuRowGatherer(Gpu gpu) implements RowGatherer {
    /** The size of {@code RowPlace} in {@code rows.cu}. */
    private static final int PLACE_BYTES = 2 * Long.BYTES;

    @Override
    public List<byte[]> gather(List<Place> places) {
        int rowBytes = places.getFirst().chunk().rowBytes();
        List<byte[]> rows = new ArrayList<>();
        for (List<Place> some : Lists.partition(places, 2 * RowTransferBuffer.HALF_BYTES / (PLACE_BYTES + rowBytes))) {
            gpu.access(staging -> rows.addAll(gather(some, rowBytes, staging)));
        }
        return rows;
    }

    /** The buffer has the places, and then the rows. */
    private List<byte[]> gather(List<Place> places, int rowBytes, RowTransferBuffer staging) {
        TransferBuffer buffer = staging.whole();
        long rowsAt = (long) places.size() * PLACE_BYTES;
        ByteBuffer encoded = buffer.pinned(rowsAt).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        for (Place place : places) {
            GpuRows chunk = (GpuRows) place.chunk();
            chunk.requireIntact();
            encoded.putLong(chunk.address(0)).putLong(place.row());
        }
        MemorySegment rows = buffer.pinned().asSlice(rowsAt, (long) places.size() * rowBytes);
        MemorySegment arguments = staging.arguments()
                .put(buffer.device())
                .put(buffer.device() + rowsAt)
                .put(places.size())
                .put(rowBytes / Integer.BYTES)
                .bytes();
        int blocks = GpuRows.blocks(rows.byteSize() / Integer.BYTES);
        gpu.driver().copyToDevice(buffer.device(), buffer.pinned(rowsAt), staging.stream());
        gpu.driver().launch("gather_rows", blocks, 1, ScanLaunchConfig.THREADS, 0, staging.stream(), arguments);
        gpu.driver().copyToHost(rows, buffer.device() + rowsAt, staging.stream());
        staging.await();
        return LongStream.range(0, places.size())
                .mapToObj(i -> rows.asSlice(i * rowBytes, rowBytes).toArray(ValueLayout.JAVA_BYTE))
                .toList();
    }
}
