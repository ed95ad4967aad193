package org.morphogen.coordinator.building.cuckoo;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A Merkle Patricia trie as the sizes of its groups. Its leaves are spread evenly, since their keys are hashes. A group
 * whose leaves weigh more than 3072 bytes becomes up to 16 groups, and these become one again when they weigh less.
 */
final class TrieModel {
    /** Stands in place of an item's number if a group has no leaves. */
    static final int NONE = -1;

    private static final int LIMIT = 3072;
    private static final int KEY_BYTES = 32;
    private static final Node[] NO_CHILDREN = {};
    private static final Groups NO_TABLE = new Groups() {
        @Override
        public int put(int item, int contentBytes) {
            return NONE;
        }

        @Override
        public void remove(int item) {}
    };

    private final SplittableRandom random;
    private final Node root = new Node(0);
    private Groups groups = NO_TABLE;

    TrieModel(SplittableRandom random) {
        this.random = random;
    }

    /** Puts all groups into a table, which follows their changes from now on. */
    void moveTo(Groups table) {
        groups = table;
        put(root);
    }

    private void put(Node node) {
        if (node.children.length == 0 && node.leaves > 0) {
            node.item = groups.put(NONE, node.contentBytes());
        }
        for (Node child : node.children) {
            put(child);
        }
    }

    int leaves() {
        return root.leaves;
    }

    /** Adds a leaf with a value of this length. */
    void add(int valueBytes) {
        add(root, valueBytes);
    }

    /** Removes a leaf with a value of average length; the trie must have a leaf. */
    void remove() {
        remove(root);
    }

    private void add(Node node, int valueBytes) {
        node.leaves++;
        node.valueBytes += valueBytes;
        if (node.children.length > 0) {
            add(node.children[random.nextInt(16)], valueBytes);
        } else if (node.weight() <= LIMIT) {
            node.item = groups.put(node.item, node.contentBytes());
        } else {
            drop(node);
            node.children = new Node[16];
            Arrays.setAll(node.children, _ -> new Node(node.depth + 1));
            spread(node);
        }
    }

    private void spread(Node node) {
        for (int leaf = 0; leaf < node.leaves; leaf++) {
            Node child = node.children[random.nextInt(16)];
            child.leaves++;
            child.valueBytes += node.valueBytes * (leaf + 1) / node.leaves - node.valueBytes * leaf / node.leaves;
        }
        for (Node child : node.children) {
            if (child.leaves > 0) {
                child.item = groups.put(NONE, child.contentBytes());
            }
        }
    }

    private int remove(Node node) {
        int valueBytes = node.children.length > 0
                ? remove(randomChild(node))
                : (node.valueBytes + random.nextInt(node.leaves)) / node.leaves;
        node.leaves--;
        node.valueBytes -= valueBytes;
        if (node.weight() <= LIMIT) {
            for (Node child : node.children) {
                drop(child);
            }
            node.children = NO_CHILDREN;
            if (node.leaves > 0) {
                node.item = groups.put(node.item, node.contentBytes());
            } else {
                drop(node);
            }
        }
        return valueBytes;
    }

    private Node randomChild(Node node) {
        int leaf = random.nextInt(node.leaves);
        int child = 0;
        while (leaf >= node.children[child].leaves) {
            leaf -= node.children[child++].leaves;
        }
        return node.children[child];
    }

    private void drop(Node node) {
        if (node.item != NONE) {
            groups.remove(node.item);
            node.item = NONE;
        }
    }

    /** Keeps the groups as items of a table. */
    interface Groups {
        /** Sets the length of a group, and returns the number of its item, which is new if it was {@link #NONE}. */
        int put(int item, int contentBytes);

        /** Removes a group. */
        void remove(int item);
    }

    private static final class Node {
        private final int depth;
        private Node[] children = NO_CHILDREN;
        private int item = NONE;
        private int leaves;
        private int valueBytes;

        Node(int depth) {
            this.depth = depth;
        }

        long weight() {
            return (long) KEY_BYTES * leaves + valueBytes;
        }

        int contentBytes() {
            return (KEY_BYTES - depth / 2) * leaves + valueBytes;
        }
    }
}
