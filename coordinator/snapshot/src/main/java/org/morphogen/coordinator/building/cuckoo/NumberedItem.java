package org.morphogen.coordinator.building.cuckoo;

import org.morphogen.row.TaggedItem;

/** An item without its content. Its number tells which one it is. */
record NumberedItem(int number, long tag, int bytes) implements TaggedItem {}
