package org.morphogen.addressing;

/** A layout of a query's keys for one way, with which a row is scanned fewer times than there are keys. It is public. */
public sealed interface BatchCode permits Lanes, Folds {
    /** Returns the number of all keys. */
    int keys();

    /** Returns for how many keys a row costs arithmetic. */
    int keysPerRow();
}
