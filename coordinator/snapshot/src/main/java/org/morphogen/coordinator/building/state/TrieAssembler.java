package org.morphogen.coordinator.building.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import org.morphogen.coordinator.building.records.RecordWriter;
import org.morphogen.trie.BuiltTrie;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieCounts;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * Puts parts of tries together in the order of their leaves, and writes all pieces. The files are the same as if one
 * thread had built one trie after the other. Not thread-safe.
 */
final class TrieAssembler {
    private final int limit;
    private final RecordWriter branches;
    private final RecordWriter groups;
    private final Tries tries;
    private final TrieKind kind = TrieKind.ofEthereum();
    private Optional<Unfinished> unfinished = Optional.empty();
    private TrieCounts counts = TrieCounts.NONE;

    /** Selects the tries to keep, and receives their roots. */
    interface Tries {
        /** Returns whether the pieces of a trie are wanted. Called once for each trie, before {@link #built}. */
        boolean begins(TrieId trie);

        /** Receives the root and the counts of a trie that is wanted. */
        void built(TrieId trie, BuiltTrie built);
    }

    /** A trie of which more parts may come; its upper pieces gather in {@code settled}. */
    private record Unfinished(TrieId trie, boolean wanted, TrieBuilder builder, Pieces settled) {}

    /** What an assembler holds beside its files. */
    record Saved(TrieCounts counts, Optional<SavedTrie> unfinished) {}

    /** An unfinished trie, with what {@link TrieBuilder#save} writes in Base64. */
    record SavedTrie(TrieId trie, boolean wanted, String builder) {}

    TrieAssembler(int limit, RecordWriter branches, RecordWriter groups, Tries tries) {
        this.limit = limit;
        this.branches = branches;
        this.groups = groups;
        this.tries = tries;
    }

    /** Adds all parts of a batch. */
    void add(BuiltBatch batch) throws IOException {
        int branchesFrom = 0;
        int groupsFrom = 0;
        for (TriePart part : batch.parts()) {
            boolean wanted = switch (part) {
                case TriePart.Whole whole -> add(whole);
                case TriePart.Some some -> add(some);
            };
            if (wanted) {
                branches.addAll(batch.pieces().branches(), branchesFrom, part.branchesEnd());
                groups.addAll(batch.pieces().groups(), groupsFrom, part.groupsEnd());
            }
            branchesFrom = part.branchesEnd();
            groupsFrom = part.groupsEnd();
        }
    }

    private boolean add(TriePart.Whole whole) throws IOException {
        finish();
        boolean wanted = tries.begins(whole.trie());
        if (wanted) {
            counts = counts.plus(whole.built().counts());
            tries.built(whole.trie(), whole.built());
        }
        return wanted;
    }

    private boolean add(TriePart.Some part) throws IOException {
        if (unfinished.isEmpty() || !unfinished.get().trie().equals(part.trie())) {
            finish();
            begin(part.trie(), tries.begins(part.trie()));
        }
        Unfinished trie = unfinished.get();
        trie.builder().add(part.top());
        write(trie);
        return trie.wanted();
    }

    private TrieBuilder begin(TrieId trie, boolean wanted) {
        Pieces settled = new Pieces();
        TrieBuilder builder = new TrieBuilder(kind, trie, limit, settled);
        unfinished = Optional.of(new Unfinished(trie, wanted, builder, settled));
        return builder;
    }

    Saved save() throws IOException {
        if (unfinished.isEmpty()) {
            return new Saved(counts, Optional.empty());
        }
        Unfinished trie = unfinished.get();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        trie.builder().save(new DataOutputStream(bytes));
        String builder = Base64.getEncoder().encodeToString(bytes.toByteArray());
        return new Saved(counts, Optional.of(new SavedTrie(trie.trie(), trie.wanted(), builder)));
    }

    /** Resumes from a saved assembler. */
    void restore(Saved saved) throws IOException {
        counts = saved.counts();
        if (saved.unfinished().isPresent()) {
            SavedTrie trie = saved.unfinished().get();
            byte[] builder = Base64.getDecoder().decode(trie.builder());
            begin(trie.trie(), trie.wanted()).restore(new DataInputStream(new ByteArrayInputStream(builder)));
        }
    }

    private void write(Unfinished trie) throws IOException {
        if (trie.wanted()) {
            branches.addAll(
                    trie.settled().branches(), 0, trie.settled().branches().count());
            groups.addAll(trie.settled().groups(), 0, trie.settled().groups().count());
        }
        trie.settled().branches().clear();
        trie.settled().groups().clear();
    }

    /** Ends the trie of which parts came last; returns the counts of all tries so far. */
    TrieCounts finish() throws IOException {
        if (unfinished.isPresent()) {
            Unfinished trie = unfinished.get();
            unfinished = Optional.empty();
            BuiltTrie built = trie.builder().finish();
            write(trie);
            if (trie.wanted()) {
                counts = counts.plus(built.counts());
                tries.built(trie.trie(), built);
            }
        }
        return counts;
    }
}
