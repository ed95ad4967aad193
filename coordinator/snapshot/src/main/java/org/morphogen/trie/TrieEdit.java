package org.morphogen.trie;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.morphogen.hash.Bytes32;

/**
 * One attempt to change one trie with the pieces that are known. It goes down from the top piece to the changed leaves,
 * and puts the pieces together again on the way back. Where a piece is not known it asks for it, goes on elsewhere, and
 * ends without a result; the next attempt begins anew. Not thread-safe.
 */
final class TrieEdit {
    /** Stands for the weight of a part whose leaves are not known: more than any part weighs. */
    private static final long UNKNOWN = 1L << 56;

    private final KnownTrie before;
    private final int limit;
    private final PieceWriter writer;
    /** The pieces that were opened, with their old bytes. What becomes of them is in {@link #written}, or they go. */
    private final Map<PieceKey, byte[]> opened = new ConcurrentHashMap<>();

    private final Map<PieceKey, byte[]> written = new ConcurrentHashMap<>();

    TrieEdit(TrieKind kind, KnownTrie before) {
        this.before = before;
        this.limit = before.shape().limit();
        this.writer = new PieceWriter(kind, before.id(), written::put);
    }

    /**
     * A part of the trie after the change.
     *
     * @param before what it weighed before
     * @param weight what it weighs now; more than the limit while its leaves are not known
     * @param now the part; empty while pieces of it are missing
     */
    private record Part(long before, long weight, Optional<Subtrie> now) {
        static Part of(long before, Subtrie now) {
            return new Part(before, now.weight(), Optional.of(now));
        }
    }

    /** Returns the trie after the change, or empty if pieces are missing. */
    Optional<ChangedTrie> apply(TrieChange change) {
        boolean isNew = change.root().equals(AccountLeaf.EMPTY_ROOT);
        Part whole = isNew
                ? Part.of(0, build(new Leaves(), change.leaves()))
                : edit(Nibbles.NONE, NodeReference.hash(change.root()), change.leaves());
        return whole.now()
                .map(now -> new ChangedTrie(before.id(), writer.settle(now).root(), differences()));
    }

    private Map<PieceKey, PieceChange> differences() {
        Map<PieceKey, PieceChange> differences = new HashMap<>();
        opened.forEach((key, piece) ->
                differences.put(key, new PieceChange(Optional.of(piece), Optional.ofNullable(written.get(key)))));
        written.forEach(
                (key, piece) -> differences.putIfAbsent(key, new PieceChange(Optional.empty(), Optional.of(piece))));
        differences.values().removeIf(PieceChange::isNone);
        return differences;
    }

    /** Changes the leaves under a prefix, which has a piece; its parent holds {@code top} of it. */
    private Part edit(Nibbles prefix, NodeReference top, List<LeafChange> changes) {
        return switch (before.open(prefix, top)) {
            case OpenedPiece.OfBranch(Branch branch) -> edit(prefix, branch, changes);
            case OpenedPiece.OfGroup(Leaves leaves) -> {
                openGroup(prefix, leaves);
                yield Part.of(leaves.weight(), build(leaves, changes));
            }
            case OpenedPiece.Unread unread -> new Part(0, UNKNOWN, Optional.empty());
            case OpenedPiece.Missing missing -> throw before.damaged();
        };
    }

    private Part edit(Nibbles prefix, Branch branch, List<LeafChange> changes) {
        Fork fork = openBranch(prefix, branch);
        Map<Integer, List<LeafChange>> below = new TreeMap<>();
        List<LeafChange> beside = new ArrayList<>();
        for (LeafChange change : changes) {
            byte[] key = change.key().bytes();
            if (fork.path().begin(key)) {
                below.computeIfAbsent(Nibbles.at(key, 0, fork.depth()), nibble -> new ArrayList<>())
                        .add(change);
            } else {
                beside.add(change);
            }
        }
        Map<Integer, Part> changed = new TreeMap<>(PartsBelow.of(below, changes.size())
                .collect(Collectors.toMap(Map.Entry::getKey, part -> child(fork, part.getKey(), part.getValue()))));
        changed.forEach((nibble, child) -> fork.remove(nibble, child.before()));
        changed.values().removeIf(child -> child.weight() == 0);
        return join(branch.weight(), assemble(fork, changed), fork.path(), beside);
    }

    private Part child(Fork fork, int nibble, List<LeafChange> changes) {
        return fork.child(nibble).isNone()
                ? Part.of(0, build(new Leaves(), changes))
                : edit(fork.path().plus(nibble), fork.child(nibble), changes);
    }

    /** Puts a branch's unchanged children, which the fork has, and the changed ones together again. */
    private Part assemble(Fork fork, Map<Integer, Part> changed) {
        long below = changed.values().stream().mapToLong(Part::weight).sum();
        long weight = Math.min(UNKNOWN, fork.weight() + below);
        if (weight <= limit) {
            return new Part(0, weight, gather(fork, changed));
        }
        if (fork.childCount() == 1 && changed.isEmpty()) {
            return new Part(0, weight, onlyChild(fork));
        }
        if (fork.childCount() == 0 && changed.size() == 1) {
            return changed.values().iterator().next();
        }
        if (changed.values().stream().anyMatch(child -> child.now().isEmpty())) {
            return new Part(0, weight, Optional.empty());
        }
        changed.values().forEach(child -> writer.settle(child.now().orElseThrow(), fork));
        return new Part(0, weight, Optional.of(fork));
    }

    /** Returns the leaves of a branch that weigh no more than a group may; all its children are groups then. */
    private Optional<Subtrie> gather(Fork fork, Map<Integer, Part> changed) {
        Map<Integer, Subtrie> children = new TreeMap<>();
        changed.forEach((nibble, child) -> child.now().ifPresent(now -> children.put(nibble, now)));
        boolean complete = children.size() == changed.size();
        for (int nibble = 0; nibble < Branch.CHILDREN; nibble++) {
            if (!fork.child(nibble).isNone()) {
                Optional<Subtrie> child = openChild(fork, nibble);
                complete &= child.isPresent();
                if (child.isPresent()) {
                    children.put(nibble, child.get());
                }
            }
        }
        if (!complete) {
            return Optional.empty();
        }
        TrieBuilder all = new TrieBuilder(writer, limit);
        children.values().forEach(all::add);
        return Optional.of(all.part());
    }

    /** Returns a branch's only child, which is a branch too, since it weighs more than a group may. */
    private Optional<Subtrie> onlyChild(Fork fork) {
        int nibble = 0;
        while (fork.child(nibble).isNone()) {
            nibble++;
        }
        return openChild(fork, nibble);
    }

    /** Opens an unchanged child, or returns empty if it was not read yet. */
    private Optional<Subtrie> openChild(Fork fork, int nibble) {
        Nibbles prefix = fork.path().plus(nibble);
        return switch (before.open(prefix, fork.child(nibble))) {
            case OpenedPiece.OfBranch(Branch branch) -> Optional.of(openBranch(prefix, branch));
            case OpenedPiece.OfGroup(Leaves leaves) -> Optional.of(openGroup(prefix, leaves));
            case OpenedPiece.Unread unread -> Optional.empty();
            case OpenedPiece.Missing missing -> throw before.damaged();
        };
    }

    private Fork openBranch(Nibbles prefix, Branch branch) {
        opened.put(PieceKey.branch(before.id(), prefix), branch.bytes());
        return Fork.of(prefix, branch);
    }

    private Leaves openGroup(Nibbles prefix, Leaves leaves) {
        opened.put(PieceKey.group(before.id(), prefix), leaves.group(0, leaves.count(), prefix.length()));
        return leaves;
    }

    /** Adds new leaves that do not begin with the nibbles that all others below a branch share. */
    private Part join(long before, Part inner, Nibbles path, List<LeafChange> beside) {
        NavigableMap<byte[], byte[]> added = new TreeMap<>(Arrays::compareUnsigned);
        inOrder(beside).forEach((key, value) -> value.ifPresent(stored -> added.put(key, stored)));
        if (added.isEmpty() || inner.now().isEmpty()) {
            return new Part(before, inner.weight() + weight(added), inner.now());
        }
        TrieBuilder all = new TrieBuilder(writer, limit);
        added.headMap(path.lowestKey(), true).forEach(all::add);
        all.add(inner.now().orElseThrow());
        added.tailMap(path.lowestKey(), false).forEach(all::add);
        return Part.of(before, all.part());
    }

    private static long weight(Map<byte[], byte[]> leaves) {
        return leaves.values().stream()
                .mapToLong(value -> Bytes32.LENGTH + value.length)
                .sum();
    }

    private Subtrie build(Leaves leaves, List<LeafChange> changes) {
        TrieBuilder builder = new TrieBuilder(writer, limit);
        int leaf = 0;
        for (Map.Entry<byte[], Optional<byte[]>> change : inOrder(changes).entrySet()) {
            while (leaf < leaves.count() && leaves.compare(leaf, change.getKey()) < 0) {
                builder.add(leaves, leaf++);
            }
            if (leaf < leaves.count() && leaves.compare(leaf, change.getKey()) == 0) {
                leaf++;
            }
            change.getValue().ifPresent(value -> builder.add(change.getKey(), value));
        }
        while (leaf < leaves.count()) {
            builder.add(leaves, leaf++);
        }
        return builder.part();
    }

    /** Returns the last value that the changes give each key, in ascending order of keys. */
    private static NavigableMap<byte[], Optional<byte[]>> inOrder(List<LeafChange> changes) {
        NavigableMap<byte[], Optional<byte[]>> ordered = new TreeMap<>(Arrays::compareUnsigned);
        changes.forEach(change -> ordered.put(change.key().bytes(), change.value()));
        return ordered;
    }
}
