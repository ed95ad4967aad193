package org.morphogen.trie.proof;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;
import org.morphogen.trie.proof.TrieNode.Child;
import org.morphogen.trie.proof.TrieNode.Extension;
import org.morphogen.trie.proof.TrieNode.Fork;
import org.morphogen.trie.proof.TrieNode.Leaf;

/**
 * Reads nodes, and the small ones within them. Accepts only what a trie of 32-byte keys can have: canonical items, two
 * children or more and no value at a fork, paths that end with the key. Everything else is an {@link RlpException}.
 */
final class NodeParser {
    private static final int KEY_NIBBLES = 2 * Bytes32.LENGTH;
    private static final int CHILDREN = 16;
    private static final char LEAF_FLAG = '2';
    /** The flags of a path and its nibbles: a half byte with flags, and one without use if their number is even. */
    private static final Pattern PATH = Pattern.compile("([02]0|[13])(.*)");

    private NodeParser() {}

    /**
     * Reads the node that these bytes are.
     *
     * @param depth the number of nibbles on the way to the node
     */
    static TrieNode parse(byte[] node, int depth) {
        RlpReader reader = new RlpReader(node);
        RlpReader list = reader.list();
        reader.expectEnd();
        List<byte[]> items = new ArrayList<>();
        while (list.hasNext()) {
            items.add(list.item());
        }
        return switch (items.size()) {
            case 2 -> pathNode(items, depth);
            case CHILDREN + 1 -> fork(items, depth);
            default -> throw new RlpException("a node has neither 2 items nor 17");
        };
    }

    private static Fork fork(List<byte[]> items, int depth) {
        require(depth < KEY_NIBBLES, "a path is longer than a key");
        List<Child> children = new ArrayList<>();
        for (byte[] item : items.subList(0, CHILDREN)) {
            children.add(child(item, depth + 1));
        }
        require(children.stream().filter(Child::exists).count() > 1, "a fork has fewer than two children");
        require(string(items.getLast()).isEmpty(), "a fork has a value");
        return new Fork(children);
    }

    private static TrieNode pathNode(List<byte[]> items, int depth) {
        Matcher flagged = PATH.matcher(string(items.getFirst()));
        require(flagged.matches(), "a path has unknown flags");
        String path = flagged.group(2);
        int end = depth + path.length();
        if (flagged.group(1).charAt(0) >= LEAF_FLAG) {
            String value = string(items.getLast());
            require(end == KEY_NIBBLES && !value.isEmpty(), "a leaf has no value, or is not at the end of a key");
            return new Leaf(path, value);
        }
        Child below = child(items.getLast(), end);
        require(!path.isEmpty() && end < KEY_NIBBLES, "an extension's path is empty or too long");
        require(below.exists(), "an extension has no child");
        return new Extension(path, below);
    }

    private static Child child(byte[] item, int depth) {
        RlpReader reader = new RlpReader(item);
        if (reader.nextIsList()) {
            require(item.length < Bytes32.LENGTH, "an embedded node is too large");
            return new Child(Optional.empty(), Optional.of(parse(item, depth)));
        }
        byte[] hash = reader.string();
        require(hash.length == 0 || hash.length == Bytes32.LENGTH, "a child is neither a hash nor a node");
        return hash.length == 0 ? Child.NONE : new Child(Optional.of(Bytes32.of(hash)), Optional.empty());
    }

    /** Returns the content of an item, which must be a string, in hex. */
    private static String string(byte[] item) {
        return HexFormat.of().formatHex(new RlpReader(item).string());
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new RlpException(otherwise);
        }
    }
}
