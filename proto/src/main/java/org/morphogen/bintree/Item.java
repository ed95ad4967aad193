package org.morphogen.bintree;

/** What a piece holds: a group has leaves, and a branch has references to the pieces below it. */
public sealed interface Item permits Leaf, Reference {
    Prefix path();

    /** Returns the bytes that its leaves would take as a group of their own. */
    int weight();

    /** Returns the weight that it adds to a group in which it follows another item. */
    default int weightAfter(Item previous) {
        return weight() - path().sharedBits(previous.path()) / Byte.SIZE;
    }
}
