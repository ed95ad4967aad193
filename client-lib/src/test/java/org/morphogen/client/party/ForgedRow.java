package org.morphogen.client.party;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.row.BinsN;
import org.morphogen.row.BytesValue;
import org.morphogen.row.RowItem;

/** The row of a key that a liar has guessed, changed and sealed again, as anybody can who has the tables. */
public final class ForgedRow {
    private final FakeTable table;
    private final String content;
    private final int way;
    private final int row;
    private final byte[] forged;

    private ForgedRow(FakeTable table, byte[] key) {
        this.table = table;
        this.content = text(contentOf(table, key));
        int found = 0;
        while (!text(row(found, (int) table.addressing().row(found, key))).contains(content)) {
            found++;
        }
        this.way = found;
        this.row = (int) table.addressing().row(way, key);
        this.forged = row(way, row);
    }

    /** Returns the key's row with a wrong last bit in the key's content. */
    public static ForgedRow withWrongContent(FakeTable table, byte[] key) {
        ForgedRow guess = new ForgedRow(table, key);
        return guess.changed(row -> row[text(row).indexOf(guess.content) + guess.content.length() - 1] ^= 1);
    }

    /** Returns the key's row, which holds several items, with one more that nobody asks for. */
    public static ForgedRow withAnotherItem(FakeTable table, byte[] key) {
        BinsN bins = (BinsN) table.schema();
        return new ForgedRow(table, key).changed(row -> {
            List<RowItem> items = new ArrayList<>(bins.items(row).orElseThrow());
            items.add(new RowItem(1, new byte[] {1}));
            bins.encode(items, row, 0);
        });
    }

    /** Returns how one party lies: it adds to all answers what turns the guessed row into the forged one. */
    public Reaction blindly() {
        byte[] difference = row(way, row);
        for (int i = 0; i < difference.length; i++) {
            difference[i] ^= forged[i];
        }
        return Reaction.adding(each -> each == way ? difference : new byte[1]).onlyIn(table.name());
    }

    /**
     * Returns how both parties must react so that a client gets the forged row in place of the true one, and all others
     * unchanged. One party achieves that when it has the luck to guess the row's place in the message too.
     */
    public Reaction withLuck() {
        return (query, matrix, answers) ->
                Reaction.ANSWER.to(query, new Matrix(matrix.party(), forgedIn(matrix.snapshot())), answers);
    }

    private FakeSnapshot forgedIn(FakeSnapshot snapshot) {
        FakeTable copy = table.changed(0);
        System.arraycopy(forged, 0, copy.rows().get(way), row * forged.length, forged.length);
        Map<String, FakeTable> tables = new HashMap<>(snapshot.tables());
        tables.put(table.name(), copy);
        return new FakeSnapshot(tables, snapshot.manifest(), snapshot.digest(), snapshot.files());
    }

    private ForgedRow changed(Consumer<byte[]> change) {
        change.accept(forged);
        table.schema().seal().write(way, row, forged, 0, forged.length);
        return this;
    }

    private byte[] row(int inWay, int number) {
        int bytes = table.schema().rowBytes();
        return Arrays.copyOfRange(table.rows().get(inWay), number * bytes, (number + 1) * bytes);
    }

    private static byte[] contentOf(FakeTable table, byte[] key) {
        return table.entries().stream()
                .filter(entry -> entry.key().equals(BytesKey.of(key)))
                .map(entry -> ((BytesValue) entry.value()).bytes())
                .findFirst()
                .orElseThrow();
    }

    /** Returns one character for each byte, since texts can be searched. */
    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
