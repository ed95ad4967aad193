package org.morphogen.trie;

/** What is known of the piece under a prefix. */
sealed interface OpenedPiece {
    /** The piece is a branch. */
    record OfBranch(Branch branch) implements OpenedPiece {}

    /** The piece is a group with these leaves; callers must not change them. */
    record OfGroup(Leaves leaves) implements OpenedPiece {}

    /** The piece has not been read yet; it is now asked for. */
    record Unread() implements OpenedPiece {}

    /** There is no piece under the prefix, or only one of another trie or time. */
    record Missing() implements OpenedPiece {}
}
