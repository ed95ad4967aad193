package org.morphogen.coordinator.health.comparison;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.placement.ConsecutiveChunks;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfKeyPair;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.row.Seal;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/**
 * Lookups of random rows of one table, {@value #LOOKUPS} in each way. Each of their DPF keys selects about half of all
 * rows, so a wrong row changes an answer with a probability of 255 in 256. Replicas of one party with equal rows give
 * equal answers; the answers of both parties add up to the rows that were looked up.
 */
public final class RandomLookups {
    private static final int LOOKUPS = 8;

    private final TableManifest table;
    /** The rows that are looked up, indexed by way and lookup. */
    private final long[][] rows;
    /** Encoded DPF keys, indexed by party, way and lookup. */
    private final List<List<List<ByteString>>> keys = List.of(new ArrayList<>(), new ArrayList<>());

    RandomLookups(TableManifest table, SecureRandom random) {
        this(table, 0, table.rowsPerWay(), random);
    }

    /** Returns lookups of rows in the chunk with this index. */
    public static RandomLookups inChunk(TableManifest table, int index, SecureRandom random) {
        long first = table.geometry().firstRow(index);
        return new RandomLookups(table, first, first + table.geometry().rows(index), random);
    }

    private RandomLookups(TableManifest table, long firstRow, long endRow, SecureRandom random) {
        this.table = table;
        this.rows = new long[table.ways()][];
        DpfKeyGenerator generator = new DpfKeyGenerator(random);
        for (int way = 0; way < table.ways(); way++) {
            rows[way] = random.longs(LOOKUPS, firstRow, endRow).toArray();
            List<DpfKeyPair> pairs = new ArrayList<>();
            for (long row : rows[way]) {
                pairs.add(generator.generate(table.geometry().domain(), row));
            }
            keys.getFirst().add(pairs.stream().map(pair -> encoded(pair, 0)).toList());
            keys.getLast().add(pairs.stream().map(pair -> encoded(pair, 1)).toList());
        }
    }

    private static ByteString encoded(DpfKeyPair pair, int party) {
        return ByteString.copyFrom(DpfKeyCodec.encode(party == 0 ? pair.party0() : pair.party1()));
    }

    /**
     * Returns the query to a node.
     *
     * @param party the node's party
     * @param generation number that this party gives the generation
     * @param chunks chunks of the table that the node is to scan, ascending
     */
    public QueryRequest request(int party, long generation, EpochBinding at, List<ChunkId> chunks) {
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .setGeneration(generation)
                .setEpoch(at.getEpoch())
                .setEpochMark(ByteString.copyFrom(DeltaCodec.read(at).mark()))
                .setTable(table.name());
        chunks.stream()
                .collect(Collectors.groupingBy(ChunkId::way, TreeMap::new, Collectors.toList()))
                .forEach((way, held) -> request.addWays(WayKeys.newBuilder()
                        .setWay(way)
                        .addAllChunks(ConsecutiveChunks.of(held).stream()
                                .map(run -> ChunkRange.newBuilder()
                                        .setFirst(run.first())
                                        .setCount(run.count())
                                        .build())
                                .toList())
                        .addAllKeys(keys.get(party).get(way))));
        return request.build();
    }

    /**
     * Whether answers of both parties about these chunks add up: to a row with the right seal where it is in one of the
     * chunks, and to zeros where it is not.
     */
    public boolean addUp(AnswerRows ours, List<AnswerRows> theirs, List<ChunkId> chunks) {
        Map<Integer, byte[]> sums = new HashMap<>();
        for (AnswerRows answer : Stream.concat(Stream.of(ours), theirs.stream()).toList()) {
            for (WayRows way : answer.getWaysList()) {
                byte[] sum = sums.computeIfAbsent(way.getWay(), _ -> new byte[LOOKUPS * table.rowBytes()]);
                if (way.getRows().size() != sum.length) {
                    return false;
                }
                for (int i = 0; i < sum.length; i++) {
                    sum[i] ^= way.getRows().byteAt(i);
                }
            }
        }
        return chunks.stream()
                .map(ChunkId::way)
                .distinct()
                .allMatch(way -> isRight(way, sums.getOrDefault(way, new byte[LOOKUPS * table.rowBytes()]), chunks));
    }

    private boolean isRight(int way, byte[] sum, List<ChunkId> chunks) {
        Seal seal = table.rowSchema().seal();
        byte[] zeros = new byte[table.rowBytes()];
        for (int i = 0; i < LOOKUPS; i++) {
            long row = rows[way][i];
            int offset = i * table.rowBytes();
            boolean right = chunks.contains(new ChunkId(table.name(), way, (int) (row / table.chunkRows())))
                    ? seal.matches(way, row, sum, offset, table.rowBytes())
                    : Arrays.equals(sum, offset, offset + zeros.length, zeros, 0, zeros.length);
            if (!right) {
                return false;
            }
        }
        return true;
    }
}
