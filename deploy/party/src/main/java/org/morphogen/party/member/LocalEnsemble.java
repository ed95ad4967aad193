package org.morphogen.party.member;

import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.Endpoint;

/** Runs this machine's ZooKeeper server as {@link EnsemblePolicy} decides. Thread-safe. */
final class LocalEnsemble implements AutoCloseable {

    /** A full disk must not restart the server every second. */
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final MemberFiles files;
    private final Endpoint listen;
    private final RosterStore store;
    private final Member self;
    private final Supplier<Map<Integer, Greeting>> others;
    private final EnsembleFolder folder;
    private final Ensemble ensemble;
    private final String password = HexFormat.of().formatHex(MemberToken.newSecret());

    private volatile EnsemblePolicy policy;
    private volatile int appliedRemovals;

    /** Whether the last start had to do with the old settings. */
    private volatile boolean hasFailed;

    private long keptNanos = MonotonicClock.SYSTEM.nanos();

    private volatile Optional<EnsembleLayout> layout = Optional.empty();

    /** Whether this machine may have had a leader of its own, whose term the party's leader may have too. */
    private volatile boolean hasGivenWay;

    /** @param others returns by number the greetings of the other members that are not away */
    LocalEnsemble(
            MemberFiles files,
            Endpoint listen,
            RosterStore store,
            Member self,
            Supplier<Map<Integer, Greeting>> others) {
        this.files = files;
        this.listen = listen;
        this.store = store;
        this.self = self;
        this.others = others;
        this.folder = new EnsembleFolder(files.zooKeeper());
        this.ensemble = new Ensemble(listen, files.zooKeeperPassword(), password);
        this.policy = EnsemblePolicy.beforeStart(store.current());
    }

    private EnsembleSurvey survey(boolean hasQuorum) throws IOException {
        return new EnsembleSurvey(store.current(), self, folder.facts(hasQuorum), hasQuorum, others.get());
    }

    boolean hasQuorum() {
        return !isIsolated() && ensemble.hasQuorum();
    }

    boolean isIsolated() {
        return policy.mode() == EnsemblePolicy.Mode.ISOLATED;
    }

    /** Returns nothing without a quorum. */
    Optional<EnsembleLayout> layout() {
        return layout;
    }

    /** Adds this server's state to a greeting. */
    void describe(Greeting.Builder greeting) {
        boolean hasQuorum = hasQuorum();
        greeting.setHasQuorum(hasQuorum).setAppliedRemovals(appliedRemovals);
        try {
            greeting.setZookeeper(policy.state(folder.facts(hasQuorum), store.current(), self));
        } catch (IOException _) {
            // Without a state, this machine counts as away for a founding.
        }
    }

    /** Writes the server's settings. Call it before each of its starts. */
    synchronized void prepare() throws IOException {
        hasFailed = true;
        if (EnsemblePolicy.foundsAtStart(survey(false))) {
            found();
        }
        EnsembleSurvey now = survey(false);
        EnsemblePolicy next = policy.start(now);
        store.writeBundle();
        folder.prepare(now, next, files.member(), listen, password);
        policy = next;
        appliedRemovals = now.roster().record().getRemovedCount();
        hasFailed = false;
    }

    /** The folder comes first, so that a roster never names an ensemble of this machine that its folder lacks. */
    private synchronized void found() throws IOException {
        int number = survey(false).nextEnsemble();
        folder.found(self, number);
        store.adopt(store.current().edit(record -> record.setEnsemble(number)));
        policy = policy.confirmed(true);
    }

    /** Takes the operator's word that the other members are lost. */
    synchronized void confirm() {
        if (isIsolated() && !policy.isConfirmed()) {
            policy = policy.confirmed(true);
        }
    }

    /** Takes note that this machine's folder has gone back in time. */
    synchronized void distrustRecords() throws IOException {
        // They still count for more than none.
        folder.isolate(1);
        policy = policy.confirmed(false);
    }

    /** Takes the remedy that is due, or else restarts the server if {@code restart} says so. One thread calls this. */
    void keep(LocalServers servers, boolean restart, long nanos, Consumer<String> warnings)
            throws IOException, InterruptedException {
        if (hasFailed && nanos - keptNanos < RETRY.toNanos()) {
            return;
        }
        keptNanos = nanos;
        // The server's own thread calls prepare, so no lock may be held while it is stopped.
        switch (due(nanos)) {
            case NONE -> {
                if (restart) {
                    servers.restartZooKeeper(() -> {});
                }
            }
            case RESTART -> servers.restartZooKeeper(() -> {});
            case GIVE_WAY -> servers.restartZooKeeper(() -> giveWay(warnings));
            case FOUND -> {
                warnings.accept(
                        "The members' ZooKeeper servers cannot agree on a leader. This machine has the newest records, and founds a new ensemble.");
                servers.restartZooKeeper(this::found);
            }
        }
    }

    private synchronized EnsemblePolicy.Remedy due(long nanos) throws IOException {
        EnsembleSurvey now = survey(hasQuorum());
        policy = policy.after(now, nanos);
        return policy.due(now, nanos);
    }

    private synchronized void giveWay(Consumer<String> warnings) throws IOException {
        folder.setAside().ifPresent(aside -> {
            hasGivenWay = true;
            warnings.accept("ZooKeeper's files here do not fit the other members' quorum. They have been moved to "
                    + aside + ", and the records are copied from the others.");
        });
    }

    /** Takes the newest roster from ZooKeeper, and a step towards its layout. Returns false without the party's quorum. */
    boolean synchronize() throws IOException {
        if (!isInForce()) {
            layout = Optional.empty();
            return false;
        }
        if (hasGivenWay) {
            ensemble.endTerm(store.current().record().getParty());
            hasGivenWay = false;
        }
        var _ = update(store.replacedTokens());
        layout = Optional.of(ensemble.reconfigure(store.current()));
        return true;
    }

    private boolean isInForce() throws IOException {
        return policy.isInForce(survey(hasQuorum()));
    }

    /** Changes the roster for all members; fails with UNAVAILABLE without the party's quorum. */
    Roster update(UnaryOperator<Roster> change) throws IOException {
        if (!isInForce()) {
            throw FailureReason.UNAVAILABLE.because(
                    isIsolated()
                            ? "This machine has heard from no other member since its start. Start one, or remove those that are lost."
                            : "The party's ZooKeeper has no quorum at present.");
        }
        Roster result = ensemble.update(store.current(), change);
        store.adopt(result);
        return result;
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
