package org.morphogen.client.party;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.row.Account32;
import org.morphogen.row.BasicAccount;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesN;
import org.morphogen.row.BytesValue;
import org.morphogen.row.RowItem;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.row.RowValue;
import org.morphogen.row.Seal;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/**
 * A small cuckoo table in memory.
 *
 * @param rows by way, all rows one after another
 */
public record FakeTable(
        String name,
        RowSchema schema,
        TableSeeds seeds,
        ChunkGeometry geometry,
        List<byte[]> rows,
        List<Entry> entries) {
    private static final int WAYS = 3;
    private static final int MAX_EVICTIONS = 10_000;
    private static final long NONCES = (1L << 47) - 1;

    /** A key and its value. */
    public record Entry(LookupKey key, RowValue value) {
        /** Returns the account with another nonce. */
        private Entry changed(long salt) {
            return value instanceof BasicAccount account
                    ? new Entry(
                            key,
                            new BasicAccount(account.balance(), account.nonce() ^ (salt & NONCES), account.hasCode()))
                    : this;
        }
    }

    /** Places the entries in a new table. The hash seeds and the order of evictions depend on {@code seed}. */
    public static FakeTable build(
            String name, RowSchema schema, long rowsPerWay, int chunkRows, List<Entry> entries, long seed) {
        TableSeeds seeds = TableSeeds.derive(Long.toString(seed).getBytes(StandardCharsets.UTF_8), name, WAYS, 0);
        int wayBytes = (int) rowsPerWay * schema.rowBytes();
        FakeTable table = new FakeTable(
                name,
                schema,
                seeds,
                new ChunkGeometry(schema.rowBytes(), rowsPerWay, chunkRows),
                List.of(new byte[wayBytes], new byte[wayBytes], new byte[wayBytes]),
                List.copyOf(entries));
        if (schema instanceof BinsN bins) {
            table.placeItems(bins);
        } else {
            table.place(new Random(seed));
        }
        table.sealAll();
        return table;
    }

    /** Returns a table with the same keys in the same rows. Accounts get other nonces, which depend on the salt. */
    FakeTable changed(long salt) {
        FakeTable changed = new FakeTable(
                name,
                schema,
                seeds,
                geometry,
                rows.stream().map(byte[]::clone).toList(),
                entries.stream().map(entry -> entry.changed(salt)).toList());
        if (schema instanceof Account32) {
            changed.entries.forEach(changed::rewrite);
            changed.sealAll();
        }
        return changed;
    }

    /** Returns the mapping from keys to rows. */
    public TableAddressing addressing() {
        return new TableAddressing(seeds, geometry.rowsPerWay());
    }

    /** Writes the right seal to every row. */
    public void sealAll() {
        Seal seal = schema.seal();
        for (int way = 0; way < WAYS; way++) {
            for (int row = 0; row < geometry.rowsPerWay(); row++) {
                seal.write(way, row, rows.get(way), row * schema.rowBytes(), schema.rowBytes());
            }
        }
    }

    TableManifest manifest() {
        return new TableManifest(
                name,
                schema.name(),
                schema.rowBytes(),
                WAYS,
                geometry.rowsPerWay(),
                geometry.chunkRows(),
                entries.size(),
                seeds,
                chunks());
    }

    private List<ChunkEntry> chunks() {
        List<ChunkEntry> chunks = new ArrayList<>();
        for (int way = 0; way < WAYS; way++) {
            for (int index = 0; index < geometry.chunksPerWay(); index++) {
                int from = (int) geometry.firstRow(index) * schema.rowBytes();
                byte[] bytes = Arrays.copyOfRange(rows.get(way), from, from + (int) geometry.bytes(index));
                chunks.add(new ChunkEntry(
                        way,
                        index,
                        geometry.firstRow(index),
                        geometry.rows(index),
                        new ChunkId(name, way, index).fileName(),
                        new ChunkDigest(schema.rowBytes())
                                .update(ByteBuffer.wrap(bytes))
                                .finish()));
            }
        }
        return chunks;
    }

    /** Places each entry as an item in the first of its rows that has room. */
    private void placeItems(BinsN bins) {
        for (Entry entry : entries) {
            byte[] key = entry.key().secretBytes();
            RowItem item = new RowItem(addressing().tag(key), ((BytesValue) entry.value()).bytes());
            boolean placed = false;
            for (int way = 0; way < WAYS && !placed; way++) {
                int at = (int) addressing().row(way, key) * schema.rowBytes();
                byte[] row = Arrays.copyOfRange(rows.get(way), at, at + schema.rowBytes());
                List<RowItem> items = new ArrayList<>(bins.items(row).orElseThrow());
                if (bins.freeBytes(items) >= item.bytes()) {
                    items.add(item);
                    bins.encode(items, rows.get(way), at);
                    placed = true;
                }
            }
            if (!placed) {
                throw new IllegalStateException("the table is too full");
            }
        }
    }

    private void place(Random random) {
        int[][] owners = new int[WAYS][(int) geometry.rowsPerWay()];
        for (int i = 0; i < entries.size(); i++) {
            int homeless = i + 1;
            for (int step = 0; homeless != 0; step++) {
                if (step > MAX_EVICTIONS) {
                    throw new IllegalStateException("the table is too full");
                }
                homeless = settle(owners, homeless, random);
            }
        }
        for (int way = 0; way < WAYS; way++) {
            for (int row = 0; row < owners[way].length; row++) {
                if (owners[way][row] != 0) {
                    write(entries.get(owners[way][row] - 1), way, row);
                }
            }
        }
    }

    /** Places an entry in a free row, or else in the row of another entry. Returns the evicted entry, or 0. */
    private int settle(int[][] owners, int entry, Random random) {
        byte[] key = entries.get(entry - 1).key().secretBytes();
        for (int way = 0; way < WAYS; way++) {
            int row = (int) addressing().row(way, key);
            if (owners[way][row] == 0) {
                owners[way][row] = entry;
                return 0;
            }
        }
        int way = random.nextInt(WAYS);
        int row = (int) addressing().row(way, key);
        int evicted = owners[way][row];
        owners[way][row] = entry;
        return evicted;
    }

    private void rewrite(Entry entry) {
        byte[] key = entry.key().secretBytes();
        for (int way = 0; way < WAYS; way++) {
            int row = (int) addressing().row(way, key);
            if (RowTag.read(rows.get(way), row * schema.rowBytes())
                    == addressing().tag(key)) {
                write(entry, way, row);
            }
        }
    }

    private void write(Entry entry, int way, int row) {
        encode(entry, rows.get(way), row * schema.rowBytes());
    }

    /** Writes the row of an entry, without its seal. */
    void encode(Entry entry, byte[] into, int offset) {
        long tag = addressing().tag(entry.key().secretBytes());
        switch (schema) {
            case Account32 accounts -> accounts.encode(tag, (BasicAccount) entry.value(), into, offset);
            case BytesN bytes -> bytes.encode(tag, ((BytesValue) entry.value()).bytes(), into, offset);
            case BinsN _ -> throw new IllegalStateException("a row holds several entries");
        }
    }
}
