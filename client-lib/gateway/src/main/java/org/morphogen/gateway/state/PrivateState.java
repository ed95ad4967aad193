package org.morphogen.gateway.state;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/** The chain's state as wallets ask for it. The parties see bursts of waves, and that access lists are followed. Thread-safe. */
public final class PrivateState implements AutoCloseable {
    private final RememberedReads history;
    private final ListFollower lists;
    private final WaveStream stream;

    /**
     * @param codeFolder keeps contracts' code
     * @param historyFile keeps what was read, if that is to outlast a restart
     * @param roundPause the client's
     */
    public PrivateState(StateSource source, Path codeFolder, Optional<Path> historyFile, Duration roundPause) {
        StateCache cache = new StateCache(new CodeStore(codeFolder));
        this.history = new RememberedReads(historyFile);
        this.lists = new ListFollower(source, cache, InstantSource.system());
        this.stream = new WaveStream(source, cache, history, roundPause);
    }

    public Reading open(CallProfile request) {
        return new Reading(stream, lists, history, request);
    }

    /** Carries what is known to a new block, if the wallet is in use. */
    public void follow(BlockInfo latest) throws InterruptedException {
        lists.follow(latest);
    }

    /** Writes what was read to the disk, if that has changed. */
    public void save() {
        history.save();
    }

    /** Returns whether a burst is running. */
    public boolean isAsking() {
        return stream.isRunning();
    }

    /** Returns what the user should know of wrong answers. */
    public Optional<String> problem() {
        return stream.problem();
    }

    /** Returns whether no burst may begin, because a seal was wrong. */
    public boolean isPaused() {
        return stream.isPaused();
    }

    /** Ends that pause, because the user says so. */
    public void resume() {
        stream.resume();
    }

    /** Ends the waves. The caller closes the client. */
    @Override
    public void close() {
        stream.close();
        history.save();
    }
}
