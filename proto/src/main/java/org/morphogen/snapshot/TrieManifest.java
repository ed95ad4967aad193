package org.morphogen.snapshot;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Set;

/**
 * The description of a trie in a snapshot's manifest: of the accounts, or of all contracts' storage slots. A trie is cut
 * into pieces, branches and groups of leaves, which stand in two tables.
 *
 * @param name a name as tables have it
 * @param leaves what the leaves are: {@code account} or {@code slot}; or {@link #BINARY} for each zone of that tree
 * @param branches name of the table with the branches
 * @param groups name of the table with the groups
 * @param limit maximum weight of a group, at least 256
 * @param levels for how many lengths of prefixes a client asks for a branch: 8 to 64, more than the longest branch
 *     needs
 */
public record TrieManifest(
        @JsonProperty(required = true) String name,
        @JsonProperty(required = true) String leaves,
        @JsonProperty(required = true) String branches,
        @JsonProperty(required = true) String groups,
        @JsonProperty(required = true) int limit,
        @JsonProperty(required = true) int levels) {
    /** The binary tree of EIP-8297, with its revision and its hash. A later draft needs another name. */
    public static final String BINARY = "eip8297-geth1.17.12-blake3";

    private static final Set<String> LEAVES = Set.of("account", "slot", BINARY);
    private static final int MIN_LIMIT = 256;
    private static final int MIN_LEVELS = 8;
    private static final int MAX_LEVELS = 64;

    public TrieManifest {
        require(TableManifest.isName(name), "name: 1 to 32 lower-case letters, digits and dashes");
        require(
                LEAVES.contains(leaves),
                "leaves: '" + leaves + "' is neither account nor slot, nor a tree that this release knows");
        require(!branches.equals(groups), "groups: must not be in the same table as the branches");
        require(limit >= MIN_LIMIT, "limit: " + limit + " is below " + MIN_LIMIT);
        require(levels >= MIN_LEVELS && levels <= MAX_LEVELS, "levels: " + levels + " is not between 8 and 64");
    }

    /** Returns whether the leaves are storage slots, and not accounts. */
    public boolean hasSlots() {
        return leaves.equals("slot");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
