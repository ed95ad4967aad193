package org.morphogen.snapshot;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowSchema;

/**
 * The description of one table in a snapshot's manifest.
 *
 * @param name lower-case letters, digits and dashes, at most 32, beginning with a letter
 * @param schema layout of the rows, e.g. {@code account-32}; see {@link RowSchema}
 * @param rowBytes width of a row, as the schema defines it
 * @param ways number of ways; cuckoo tables have 3
 * @param rowsPerWay rows of each way
 * @param chunkRows rows of each chunk except a way's last
 * @param keys number of keys in the table when it was built; more than there are rows where a row holds several
 * @param seeds seeds of the ways' hash functions and of the row tags
 * @param chunks every chunk, ordered by way and index
 */
public record TableManifest(
        @JsonProperty(required = true) String name,
        @JsonProperty(required = true) String schema,
        @JsonProperty(required = true) int rowBytes,
        @JsonProperty(required = true) int ways,
        @JsonProperty(required = true) long rowsPerWay,
        @JsonProperty(required = true) int chunkRows,
        @JsonProperty(required = true) long keys,
        @JsonProperty(required = true) TableSeeds seeds,
        @JsonProperty(required = true) List<ChunkEntry> chunks) {

    private static final int MAX_NAME_CHARACTERS = 32;
    private static final int MAX_WAYS = 8;

    public TableManifest {
        chunks = List.copyOf(chunks);
        require(isName(name), "name: 1 to 32 lower-case letters, digits and dashes");
        require(RowSchema.parse(schema).rowBytes() == rowBytes, "rowBytes: not the width of " + schema);
        require(ways >= 1 && ways <= MAX_WAYS, "ways: " + ways + " is not between 1 and " + MAX_WAYS);
        require(seeds.ways().size() == ways, "seeds: " + seeds.ways().size() + " way seeds for " + ways + " ways");
        boolean severalInARow = RowSchema.parse(schema) instanceof BinsN;
        require(keys >= 0 && (severalInARow || keys <= ways * rowsPerWay), "keys: " + keys + " do not fit the rows");
        requireChunks(name, ways, new ChunkGeometry(rowBytes, rowsPerWay, chunkRows), chunks);
    }

    /** Returns the division of this table's ways into chunks. */
    public ChunkGeometry geometry() {
        return new ChunkGeometry(rowBytes, rowsPerWay, chunkRows);
    }

    /** Returns the mapping from keys to the rows that may hold them. */
    public TableAddressing addressing() {
        return new TableAddressing(seeds, rowsPerWay);
    }

    public RowSchema rowSchema() {
        return RowSchema.parse(schema);
    }

    /**
     * Returns the manifest's entry for a chunk of this table; fails with IllegalArgumentException if there is no such
     * chunk.
     */
    public ChunkEntry chunk(int way, int index) {
        int perWay = geometry().chunksPerWay();
        require(way >= 0 && way < ways && index >= 0 && index < perWay, "no chunk " + way + "/" + index);
        return chunks.get(way * perWay + index);
    }

    /** Returns whether a table may have that name. */
    public static boolean isName(String name) {
        if (name.isEmpty() || name.length() > MAX_NAME_CHARACTERS || !isLetter(name.charAt(0))) {
            return false;
        }
        // Each row that a block touches has its chunk's name checked, so this is no stream.
        for (int i = 1; i < name.length(); i++) {
            char letter = name.charAt(i);
            if (!isLetter(letter) && (letter < '0' || letter > '9') && letter != '-') {
                return false;
            }
        }
        return true;
    }

    private static boolean isLetter(int character) {
        return character >= 'a' && character <= 'z';
    }

    private static void requireChunks(String name, int ways, ChunkGeometry geometry, List<ChunkEntry> chunks) {
        int perWay = geometry.chunksPerWay();
        require(chunks.size() == (long) ways * perWay, "chunks: " + chunks.size() + " listed, not " + ways * perWay);
        for (int i = 0; i < chunks.size(); i++) {
            ChunkEntry chunk = chunks.get(i);
            String at = "chunks[" + i + "]";
            require(chunk.way() == i / perWay && chunk.index() == i % perWay, at + ": out of order");
            require(
                    chunk.firstRow() == geometry.firstRow(chunk.index())
                            && chunk.rows() == geometry.rows(chunk.index()),
                    at + ": rows do not follow from rowsPerWay and chunkRows");
            require(
                    chunk.file().equals(new ChunkId(name, chunk.way(), chunk.index()).fileName()),
                    at + ".file: unexpected name");
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
