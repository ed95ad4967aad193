package org.morphogen.coordinator.following.delta;

/**
 * A row that may have an item.
 *
 * @param tag the item's tag; {@link org.morphogen.row.RowTag#NONE} stands for whatever the row has
 */
public record PossibleRow(RowPlace place, long tag) {}
