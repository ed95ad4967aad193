package org.morphogen.placing;

import java.util.Optional;
import org.morphogen.row.TaggedItem;

/**
 * A step of the path that a {@link PathSearch} finds: an item that moves to another row.
 *
 * @param before the step whose item takes the room that this one leaves; empty if this item is the new one
 * @param to position of the row to which the item moves
 */
record PathStep<T extends TaggedItem>(Optional<PathStep<T>> before, T item, long to) {
    /** Moves the items of the whole path that ends with this step. */
    void move(ItemRows<T> rows) {
        before.ifPresent(step -> rows.remove(step.to, item));
        rows.add(to, item);
        before.ifPresent(step -> step.move(rows));
    }
}
