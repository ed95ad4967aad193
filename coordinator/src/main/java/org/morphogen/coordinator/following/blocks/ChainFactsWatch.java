package org.morphogen.coordinator.following.blocks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.morphogen.coordinator.feed.probe.BlockSupply;
import org.morphogen.coordinator.feed.probe.ChainFacts;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.BlobSchedule;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ExecutionFork;
import org.morphogen.protocol.v1.PartyWarning;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the party's execution clients what views pass on to wallets: the chain id, the safe and the finalized block, the
 * fork and its blob schedule, and whether they supply blocks and receipts. Every coordinator does, so a new leader knows
 * at once. What was known last holds during an outage. Thread-safe.
 */
public final class ChainFactsWatch implements AutoCloseable {
    /** These facts alone cause at most one new view in this time. */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Trying the supply fetches two blocks, so it is rare once its outcome is clear. */
    static final int POLLS_PER_TRIAL = 30;

    /** A reorg, or a client that has just started, can spoil a single trial. */
    static final int FAILED_TRIALS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(ChainFactsWatch.class);

    private final List<Watched> clients;
    private volatile Optional<ChainFacts> facts = Optional.empty();
    private volatile boolean asked;

    /** Takes over the probes, of which a party that is fed from a file has none. */
    public ChainFactsWatch(List<ExecutionClientProbe> probes) {
        this.clients = probes.stream().map(Watched::new).toList();
        this.asked = probes.isEmpty();
    }

    /** Whether every client has been asked, with or without an answer. */
    public boolean hasAsked() {
        return asked;
    }

    /** States the facts in a view. What this coordinator does not know yet stays as the view before has it. */
    public void state(ClusterView.Builder view, ClusterView before) {
        if (clients.isEmpty()) {
            return;
        }
        view.setChainId(chainId(before.getChainId()));
        ChainFacts known = facts.orElseGet(() -> statedIn(before));
        known.safeBlock().ifPresent(view::setSafeBlock);
        known.finalizedBlock().ifPresent(view::setFinalizedBlock);
        known.blobSchedule().ifPresent(view::setBlobSchedule);
        known.fork().ifPresent(view::setFork);
        view.setPastAmsterdam(known.isPastAmsterdam());
        List<BlockSupply> supplies =
                clients.stream().flatMap(client -> client.supply.stream()).toList();
        view.setServesBlocks(supplies.stream().anyMatch(BlockSupply::hasNewest)
                || (supplies.size() < clients.size() && before.getServesBlocks()));
    }

    /**
     * Wallets refuse a party with a wrong id. So a stated id changes only if all clients tell the same new one, and a
     * spare client on another chain causes no outage.
     */
    private long chainId(long before) {
        List<Long> told = toldChainIds();
        boolean isUnanimous = Set.copyOf(told).size() == 1 && (before == 0 || told.size() == clients.size());
        return isUnanimous ? told.getFirst() : before;
    }

    private List<Long> toldChainIds() {
        return clients.stream().flatMap(client -> client.chainId.stream()).toList();
    }

    private static ChainFacts statedIn(ClusterView view) {
        return new ChainFacts(
                view.hasSafeBlock() ? OptionalLong.of(view.getSafeBlock()) : OptionalLong.empty(),
                view.hasFinalizedBlock() ? OptionalLong.of(view.getFinalizedBlock()) : OptionalLong.empty(),
                view.hasBlobSchedule() ? Optional.of(view.getBlobSchedule()) : Optional.empty(),
                view.hasFork() ? Optional.of(view.getFork()) : Optional.empty(),
                view.getPastAmsterdam());
    }

    /** Returns a warning for each client that supplies less than coordinators serve. */
    public List<PartyWarning> warnings() {
        return clients.stream()
                .flatMap(client -> client.supply.stream()
                        .filter(supply -> supply.level() != BlockSupply.Level.ALL)
                        .map(supply -> warning(client.probe.address(), supply)))
                .toList();
    }

    private static PartyWarning warning(String client, BlockSupply supply) {
        return PartyWarning.newBuilder()
                .setKind(supply.hasNewest() ? PartyWarning.Kind.HISTORY_PRUNED : PartyWarning.Kind.BLOCKS_UNAVAILABLE)
                .setSubject(client)
                .setDescription("Execution client " + client + ": " + supply.description())
                .setAdvice(supply.advice())
                .build();
    }

    /** Asks all clients. One thread calls this. */
    public void poll() throws InterruptedException {
        List<Long> idsBefore = toldChainIds();
        List<ChainFacts> told = new ArrayList<>();
        for (Watched client : clients) {
            try {
                client.probe.chainId().ifPresent(id -> client.chainId = Optional.of(id));
                told.add(client.probe.chainFacts());
                client.trySupply();
            } catch (MorphogenException e) {
                LOG.debug("Cannot get chain information for wallets from the execution client. {}", e.explain());
            }
        }
        if (!told.isEmpty()) {
            facts = Optional.of(newest(told));
        }
        List<Long> ids = toldChainIds();
        if (!ids.equals(idsBefore) && Set.copyOf(ids).size() > 1) {
            LOG.warn(
                    "The execution clients report different chain ids, {}. All of them must follow the same chain.",
                    ids);
        }
        asked = true;
    }

    /** A client that lags names older blocks than the others. */
    private static ChainFacts newest(List<ChainFacts> told) {
        return new ChainFacts(
                told.stream().flatMapToLong(one -> one.safeBlock().stream()).max(),
                told.stream()
                        .flatMapToLong(one -> one.finalizedBlock().stream())
                        .max(),
                told.stream()
                        .flatMap(one -> one.blobSchedule().stream())
                        .max(Comparator.comparingLong(BlobSchedule::getSince)),
                told.stream()
                        .flatMap(one -> one.fork().stream())
                        .max(Comparator.comparingLong(ExecutionFork::getSince)),
                told.stream().anyMatch(ChainFacts::isPastAmsterdam));
    }

    @Override
    public void close() {
        clients.forEach(client -> client.probe.close());
    }

    private static final class Watched {
        private final ExecutionClientProbe probe;
        private volatile Optional<BlockSupply> supply = Optional.empty();
        private volatile Optional<Long> chainId = Optional.empty();
        private int pollsToSkip;
        private int failures;

        Watched(ExecutionClientProbe probe) {
            this.probe = probe;
        }

        void trySupply() throws InterruptedException {
            if (pollsToSkip > 0) {
                pollsToSkip--;
                return;
            }
            BlockSupply found = probe.blockSupply();
            failures = found.level() == BlockSupply.Level.NOT_NOW ? failures + 1 : 0;
            if (failures == 0 || failures >= FAILED_TRIALS) {
                supply = Optional.of(found);
                pollsToSkip = POLLS_PER_TRIAL - 1;
            }
        }
    }
}
