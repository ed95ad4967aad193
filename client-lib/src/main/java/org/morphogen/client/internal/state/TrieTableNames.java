package org.morphogen.client.internal.state;

import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TrieManifest;

/** The tables with the pieces of the accounts' trie, and those with the pieces of all contracts' storage. */
public record TrieTableNames(TrieManifest accounts, TrieManifest slots) {
    /** Returns the tables of a snapshot; fails with TABLE_UNKNOWN if it has no proofs. */
    public static TrieTableNames of(Manifest manifest) {
        if (manifest.hasBinaryTree()) {
            throw FailureReason.TABLE_UNKNOWN.because(
                    "The parties serve the binary tree, which has no storage roots. Read it with binaryAccounts and binaryCode.");
        }
        return new TrieTableNames(trie(manifest, "account"), trie(manifest, "slot"));
    }

    private static TrieManifest trie(Manifest manifest, String leaves) {
        return manifest.tries().stream()
                .filter(trie -> trie.leaves().equals(leaves))
                .findFirst()
                .orElseThrow(() -> FailureReason.TABLE_UNKNOWN.because(
                        "The parties serve no " + leaves + "s with proofs; look keys up in their tables instead."));
    }
}
