package org.morphogen.coordinator.building.table;

import org.morphogen.row.RowSchema;

/**
 * How a table is to be laid out.
 *
 * @param chunkRows rows of each chunk but a way's last, a power of two
 * @param load how full the rows are to be: records for each row, or, where a row holds several, bytes of records for each
 *     byte that rows have for them
 */
public record TableLayout(String name, RowSchema schema, int chunkRows, double load) {}
