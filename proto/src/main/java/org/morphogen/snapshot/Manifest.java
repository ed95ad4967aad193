package org.morphogen.snapshot;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;

/**
 * The description of a snapshot: the tables of one generation at one block.
 *
 * @param format always {@link #FORMAT}
 * @param block the block whose state the tables hold
 * @param renewBlocks after how many blocks a party replaces a generation by one with new hash seeds and more room
 * @param renewAt number of the block whose state the next generation starts with, so that both parties build the same
 *     one without communicating
 * @param sources the input that each custom table was built from, and the load limits of a state's tables
 * @param tries the tries whose pieces stand in the tables; ordered by name, without duplicates
 * @param tables ordered by name, without duplicates
 * @param overflow SHA-256 of the file {@link #OVERFLOW_FILE}; empty unless some keys had no row when the snapshot was
 *     saved
 * @param saved which epoch of which generation the snapshot holds, if a party saved it from what it served; the
 *     generation goes on from there when the snapshot is served
 * @param loadCheckBlocks if present, a generation without load limits in {@code sources} is also renewed when its tables
 *     fill, which is checked at each block whose number is a multiple of this
 */
public record Manifest(
        @JsonProperty(required = true) String format,
        @JsonProperty(required = true) BlockInfo block,
        @JsonProperty(required = true) long renewBlocks,
        @JsonProperty(required = true) long renewAt,
        @JsonProperty(required = true) List<SourceInfo> sources,
        @JsonProperty(required = true) List<TrieManifest> tries,
        @JsonProperty(required = true) List<TableManifest> tables,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Bytes32> overflow,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SavedEpoch> saved,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> loadCheckBlocks) {

    /** Name and version of the snapshot format. */
    public static final String FORMAT = "morphogen-snapshot/3";

    /** Name of the manifest's file in the snapshot directory. */
    public static final String FILE = "manifest.json";

    /** Name of the file with the keys that have no row. */
    public static final String OVERFLOW_FILE = "overflow";

    /** Name of the file with the manifest of the snapshot that a saved one's generation began with. */
    public static final String FIRST_FILE = "first-manifest.json";

    /** Number of blocks after which a generation is renewed unless its builder says otherwise: some half a year. */
    public static final long DEFAULT_RENEW_BLOCKS = 1_300_000;

    /** Number of blocks between two checks of the tables' load unless the manifest says otherwise: some three hours. */
    public static final long DEFAULT_LOAD_CHECK_BLOCKS = 1_000;

    private static final int MAX_TABLES = 64;

    public Manifest {
        sources = List.copyOf(sources);
        tries = List.copyOf(tries);
        tables = List.copyOf(tables);
        if (!format.equals(FORMAT)) {
            throw new IllegalArgumentException("format: '" + format + "' is not " + FORMAT);
        }
        if (renewBlocks < 1) {
            throw new IllegalArgumentException("renewBlocks: must be at least 1, is " + renewBlocks);
        }
        if (loadCheckBlocks.filter(blocks -> blocks < 1 || blocks > renewBlocks).isPresent()) {
            throw new IllegalArgumentException("loadCheckBlocks: must be 1 to renewBlocks");
        }
        if (renewAt <= block.number()) {
            throw new IllegalArgumentException("renewAt: must be after block " + block.number() + ", is " + renewAt);
        }
        if (tables.isEmpty() || tables.size() > MAX_TABLES) {
            throw new IllegalArgumentException("tables: must be 1 to " + MAX_TABLES + ", not " + tables.size());
        }
        if (overflow.isPresent() && saved.isEmpty()) {
            throw new IllegalArgumentException("overflow: only a snapshot that was saved from a running party has one");
        }
        requireOrder("tables", tables.stream().map(TableManifest::name).toList());
        requireOrder("tries", tries.stream().map(TrieManifest::name).toList());
        Set<String> named = tables.stream().map(TableManifest::name).collect(Collectors.toSet());
        for (TrieManifest trie : tries) {
            if (!named.contains(trie.branches()) || !named.contains(trie.groups())) {
                throw new IllegalArgumentException("tries: " + trie.name() + " names a table that is not listed");
            }
        }
    }

    /** Creates the manifest of a snapshot without {@code loadCheckBlocks}. */
    public Manifest(
            String format,
            BlockInfo block,
            long renewBlocks,
            long renewAt,
            List<SourceInfo> sources,
            List<TrieManifest> tries,
            List<TableManifest> tables,
            Optional<Bytes32> overflow,
            Optional<SavedEpoch> saved) {
        this(format, block, renewBlocks, renewAt, sources, tries, tables, overflow, saved, Optional.empty());
    }

    /** Returns the manifest of a snapshot that is renewed after {@link #DEFAULT_RENEW_BLOCKS}. */
    public static Manifest of(
            BlockInfo block, List<SourceInfo> sources, List<TrieManifest> tries, List<TableManifest> tables) {
        long renewAt = block.number() + DEFAULT_RENEW_BLOCKS;
        return new Manifest(
                FORMAT,
                block,
                DEFAULT_RENEW_BLOCKS,
                renewAt,
                sources,
                tries,
                tables,
                Optional.empty(),
                Optional.empty());
    }

    private static void requireOrder(String field, List<String> names) {
        for (int i = 1; i < names.size(); i++) {
            if (names.get(i - 1).compareTo(names.get(i)) >= 0) {
                throw new IllegalArgumentException(field + ": must be ordered by name, without duplicates");
            }
        }
    }

    /** Whether the tables hold the binary tree, and not Merkle Patricia tries. */
    public boolean hasBinaryTree() {
        return tries.stream().anyMatch(trie -> trie.leaves().equals(TrieManifest.BINARY));
    }

    /** Returns the entry of {@link #tries} with that name; fails with SNAPSHOT_INVALID if there is none. */
    public TrieManifest trie(String name) {
        return tries.stream()
                .filter(trie -> trie.name().equals(name))
                .findFirst()
                .orElseThrow(() -> FailureReason.SNAPSHOT_INVALID.because("The manifest lacks the trie " + name + "."));
    }

    /** Returns the description of the table with that name, if the snapshot has one. */
    public Optional<TableManifest> table(String name) {
        return tables.stream().filter(table -> table.name().equals(name)).findFirst();
    }

    /** Returns the names of the files with the tables' rows. */
    public Set<String> files() {
        Set<String> files = new HashSet<>();
        for (TableManifest table : tables) {
            table.chunks().forEach(chunk -> files.add(chunk.file()));
        }
        return files;
    }

    /** Returns the names of the small files beside the tables, each with its SHA-256. */
    public Map<String, Bytes32> smallFiles() {
        Map<String, Bytes32> small = new TreeMap<>();
        overflow.ifPresent(sha256 -> small.put(OVERFLOW_FILE, sha256));
        saved.ifPresent(epoch -> small.put(FIRST_FILE, epoch.first()));
        return small;
    }

    /**
     * Returns the length in bytes of all chunks together. A party needs at least this much memory, since its nodes must
     * hold each chunk at least once.
     */
    public long matrixBytes() {
        return tables.stream()
                .mapToLong(table -> table.ways() * table.rowsPerWay() * table.rowBytes())
                .sum();
    }
}
