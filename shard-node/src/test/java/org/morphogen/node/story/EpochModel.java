package org.morphogen.node.story;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.snapshot.ChunkId;

/**
 * A plain model that forgets nothing: the rows of every epoch that ever existed, and whether the node must answer an
 * epoch, must refuse it, or may do either because a delta or a rewind is being sent.
 */
final class EpochModel {
    private static final Set<FailureReason> REASONS =
            Set.of(FailureReason.EPOCH_OUTSIDE_WINDOW, FailureReason.EPOCH_REPLACED);

    private final int windowEpochs;
    private final SyntheticSnapshot snapshot;
    private final Chain chain;
    private final Map<Epoch, Map<ChunkId, byte[]>> rows = new HashMap<>();
    private final Map<Epoch, Claim> claims = new HashMap<>();
    private final List<Epoch> ever = new ArrayList<>();
    /** Heads that the node may have after a restart. */
    private Set<Epoch> possibleHeads;

    private long oldest;
    private long events;

    /** How the node reacts when the epoch is queried. */
    enum Answer {
        ANSWERED,
        REFUSED,
        EITHER
    }

    /** An expected reaction, and the event since which it is expected. */
    record Claim(Answer answer, long since) {}

    EpochModel(SyntheticSnapshot snapshot, int windowEpochs, SplittableRandom random) {
        this.windowEpochs = windowEpochs;
        this.snapshot = snapshot;
        this.chain = new Chain(snapshot, random);
        this.oldest = snapshot.base().number();
        this.possibleHeads = Set.of(snapshot.base());
        remember();
        claim(snapshot.base(), Answer.ANSWERED);
    }

    SyntheticSnapshot snapshot() {
        return snapshot;
    }

    Epoch head() {
        return chain.head();
    }

    /** The epochs that can be queried, oldest first. */
    List<Epoch> window() {
        return chain.epochs().stream().filter(epoch -> epoch.number() >= oldest).toList();
    }

    /** Epochs that have left the window for good. */
    List<Epoch> forgotten() {
        return ever.stream().filter(epoch -> epoch.number() < oldest).toList();
    }

    /** Any epoch that ever existed, most likely one of the window. */
    Epoch some(SplittableRandom random) {
        List<Epoch> window = window();
        return switch (random.nextInt(5)) {
            case 0 -> someOf(chain.epochs(), random);
            case 1 -> someOf(ever, random);
            case 2 -> someOf(window, random);
            default -> window.getLast();
        };
    }

    private static Epoch someOf(List<Epoch> all, SplittableRandom random) {
        return all.get(random.nextInt(all.size()));
    }

    Bytes32 digest(Epoch at, ChunkId id) {
        return snapshot.digest(id, chunk(at, id));
    }

    byte[] chunk(Epoch at, ChunkId id) {
        return Objects.requireNonNull(Objects.requireNonNull(rows.get(at)).get(id));
    }

    Claim claim(Epoch epoch) {
        return Objects.requireNonNull(claims.get(epoch));
    }

    /**
     * Fails if the node's reaction contradicts the model. {@code before} was expected before the query; any reaction is
     * right if that has changed meanwhile.
     */
    void judge(Epoch epoch, Claim before, Optional<FailureReason> refused) {
        Claim now = claim(epoch);
        if (!now.equals(before) || now.answer() == Answer.EITHER) {
            return;
        }
        boolean answered = now.answer() == Answer.ANSWERED;
        // The reason may change from one of the two to the other during the query.
        if (answered == refused.isPresent() || (refused.isPresent() && !REASONS.contains(refused.get()))) {
            throw new AssertionError("epoch " + epoch + " is " + now.answer() + ", but the node says "
                    + refused.map(FailureReason::name).orElse("rows") + "; the window is " + window());
        }
    }

    /** Creates the next delta, which is about to be sent to the node. */
    Delta beginAppend(int maxRows, Predicate<ChunkId> mayChange) {
        Epoch before = head();
        Delta next = chain.next(maxRows, mayChange);
        remember();
        possibleHeads = Set.of(before, head());
        claim(chain.head(), Answer.EITHER);
        leaving().forEach(epoch -> claim(epoch, Answer.EITHER));
        return next;
    }

    private List<Epoch> leaving() {
        return window().stream()
                .filter(epoch -> epoch.number() <= head().number() - windowEpochs)
                .toList();
    }

    /** Records whether the node applied the delta. */
    void endAppend(boolean applied) {
        if (applied) {
            leaving().forEach(epoch -> claim(epoch, Answer.REFUSED));
            oldest = Math.max(oldest, head().number() - windowEpochs + 1);
            claim(head(), Answer.ANSWERED);
        } else {
            leaving().forEach(epoch -> claim(epoch, Answer.ANSWERED));
            claim(head(), Answer.REFUSED);
            List<Epoch> all = chain.epochs();
            chain.rewind(all.get(all.size() - 2));
        }
        possibleHeads = Set.of(head());
    }

    /** Records that a rewind is about to be sent to the node. */
    void beginRewind(Epoch to) {
        after(to).forEach(epoch -> claim(epoch, Answer.EITHER));
        possibleHeads = Set.copyOf(List.of(head(), to));
    }

    void endRewind(Epoch to, boolean done) {
        after(to).forEach(epoch -> claim(epoch, done ? Answer.REFUSED : Answer.ANSWERED));
        if (done) {
            chain.rewind(to);
        }
        possibleHeads = Set.of(head());
    }

    private List<Epoch> after(Epoch to) {
        return window().stream().filter(epoch -> epoch.number() > to.number()).toList();
    }

    /**
     * Checks the epochs of a restarted node, oldest first. Fails unless the node knows all epochs that it must know,
     * and none that it cannot know.
     */
    void checkRestart(List<Epoch> found) {
        Epoch head = found.getLast();
        if (!possibleHeads.contains(head)) {
            throw new AssertionError("restarted at " + head + ", not at one of " + possibleHeads);
        }
        chain.rewind(head);
        long needed = Math.max(oldest, head.number() - windowEpochs + 1);
        List<Epoch> all = chain.epochs();
        if (found.getFirst().number() > needed
                || found.size() > windowEpochs
                || !all.subList(all.size() - found.size(), all.size()).equals(found)) {
            throw new AssertionError("restarted with " + found + ", needed from " + needed + " on of " + all);
        }
        oldest = found.getFirst().number();
        possibleHeads = Set.of(head);
        rows.keySet().forEach(epoch -> claim(epoch, found.contains(epoch) ? Answer.ANSWERED : Answer.REFUSED));
    }

    private void remember() {
        Map<ChunkId, byte[]> matrix = new HashMap<>();
        snapshot.chunkIds().forEach(id -> matrix.put(id, chain.chunk(chain.head(), id)));
        rows.put(chain.head(), matrix);
        ever.add(chain.head());
    }

    private void claim(Epoch epoch, Answer answer) {
        Claim before = claims.get(epoch);
        if (before == null || before.answer() != answer) {
            claims.put(epoch, new Claim(answer, ++events));
        }
    }
}
