package org.morphogen.coordinator.upkeep.backup;

import com.google.common.collect.Comparators;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.store.SnapshotStore.Stored;
import org.morphogen.coordinator.upkeep.saving.SnapshotTarget;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the leader save what the party serves to a store, again and again. What there is to do follows from what the store
 * has, so any leader can go on. Thread-safe.
 */
public final class Backups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);
    /** How long changes by others may go unseen; some stores charge for each listing. */
    private static final Duration BETWEEN_LOOKS = Duration.ofHours(1);

    /** While a backup may be missing, or the party lacks rows: its advice then names the newest backup, whoever made it. */
    private static final Duration BETWEEN_LOOKS_IN_NEED = Duration.ofSeconds(15);

    /** A backup that has had no new file for this long counts as abandoned. */
    private static final Duration GIVEN_UP = Duration.ofDays(1);

    private final BackupSettings settings;
    private final SnapshotStore store;
    private final Source source;
    private final MissingBackups missing;
    private final InstantSource clock;
    private final StoredCheck check;
    private final Map<String, String> damaged = new HashMap<>();

    /** When each backup was first listed. That bounds its date, which a wrong clock may have put into the future. */
    private final Map<Stored, Instant> firstListed = new HashMap<>();

    private volatile Optional<Stored> newest = Optional.empty();
    private volatile String problem = "";
    private volatile boolean closed;
    private Instant looked = Instant.EPOCH;
    private Instant failed = Instant.EPOCH;

    /** Saves what the party serves at its newest block. */
    @FunctionalInterface
    public interface Saver {
        /** Sends all files to the target; fails if it cannot, or once {@code cancelled} returns true. */
        void save(ServedGeneration serving, SnapshotTarget target, BooleanSupplier cancelled);
    }

    /**
     * What is backed up.
     *
     * @param party the number of the party
     * @param view returns the party's view; empty while it is not known
     * @param leads whether this coordinator leads
     * @param quiet whether a backup may begin now
     * @param saver saves what the party serves
     */
    public record Source(
            int party,
            Supplier<Optional<ClusterView>> view,
            BooleanSupplier leads,
            BooleanSupplier quiet,
            Saver saver) {
        private String prefix() {
            return Backups.prefix(party);
        }
    }

    /** Returns how the names of a party's backups begin. */
    public static String prefix(int party) {
        return "party-" + party + "-block-";
    }

    /** Creates an object that works only in {@link #tryStep}. */
    public Backups(
            BackupSettings settings,
            SnapshotStore store,
            Source source,
            MissingBackups missing,
            InstantSource clock,
            RandomGenerator random) {
        this.settings = settings;
        this.store = store;
        this.source = source;
        this.missing = missing;
        this.clock = clock;
        this.check = new StoredCheck(store, random);
    }

    /** Returns when the newest backup was made that is not known to be damaged; empty if there is none, or nobody knows. */
    public Optional<Instant> newest() {
        return newest.map(Stored::changed);
    }

    /** A backup, and when it was made. */
    public record Backup(String name, long block, Instant made) {}

    /** Returns the backup that {@link #newest} dates; empty also if somebody has renamed it. */
    public Optional<Backup> newestBackup() {
        return newest.flatMap(
                stored -> Optional.of(stored.name().substring(source.prefix().length()))
                        .filter(block -> block.matches("[0-9]{1,18}"))
                        .map(block -> new Backup(stored.name(), Long.parseLong(block), stored.changed())));
    }

    /** Returns what is wrong with the backups. */
    public List<Problem> problems() {
        Stream<Problem> failure = Stream.of(problem)
                .filter(why -> !why.isEmpty())
                .map(why -> Problem.newBuilder()
                        .setKind(Problem.Kind.BACKUP_FAILED)
                        .setSubject(missing.coordinatorId())
                        .setDescription(why)
                        .setAdvice("Earlier backups are kept. Coordinator " + missing.coordinatorId()
                                + " tries again every minute.")
                        .build());
        return Stream.concat(failure, missing.problem().stream()).toList();
    }

    /** Registers how old the newest backup is; NaN if there is none. */
    public void measure(MeterRegistry registry) {
        Gauge.builder("morphogen.backup.age", this, Backups::ageSeconds)
                .baseUnit("seconds")
                .description("Time since the newest backup was made.")
                .register(registry);
    }

    private double ageSeconds() {
        return newest().map(
                        made -> (double) Duration.between(made, clock.instant()).toSeconds())
                .orElse(Double.NaN);
    }

    /** Makes a backup if one is due, and checks those that exist. May take hours; one thread calls this. */
    public void tryStep() {
        if (isWithin(PAUSE_AFTER_FAILURE, failed)) {
            return;
        }
        try {
            step();
            problem = damage();
        } catch (MorphogenException e) {
            failed(e.explain());
        } catch (IOException | RuntimeException e) {
            failed(store.absence().orElse(e + "."));
        }
    }

    /** Returns which backups are damaged; empty if none is. */
    String damage() {
        return String.join(" ", damaged.values());
    }

    private void failed(String why) {
        failed = clock.instant();
        if (!closed && !why.equals(problem)) {
            LOG.warn("The backup to {} failed: {}", store, why);
            problem = why;
        }
    }

    /** Makes a backup if one is due, then checks what is kept and deletes the rest. */
    void step() throws IOException {
        Optional<ServedGeneration> serving =
                source.view().get().filter(ClusterView::hasServing).map(ClusterView::getServing);
        boolean able = serving.isPresent()
                && source.leads().getAsBoolean()
                && source.quiet().getAsBoolean();
        boolean hasRows = serving.filter(served -> served.getShardsList().stream()
                        .allMatch(shard -> shard.getReplicasList().stream().anyMatch(Replica::getReady)))
                .isPresent();
        Duration betweenLooks = hasRows && missing.isSettled() ? BETWEEN_LOOKS : BETWEEN_LOOKS_IN_NEED;
        if ((able && isDue(serving.get())) || !isWithin(betweenLooks, looked)) {
            look();
        }
        if (able && isDue(serving.get())) {
            // Leftovers may be what has filled the store.
            deleteUnfinished(begun -> begun.changed().isBefore(clock.instant().minus(GIVEN_UP)));
            backUp(serving.get());
            try {
                checkNewest();
            } finally {
                // A store that cannot be read must not fill up.
                keepNewest(whole(own()).stream(), "ones");
            }
            keepNewest(own().stream().filter(backup -> damaged.containsKey(backup.name())), "damaged ones");
            look();
        }
    }

    /** Checks backups until enough good ones are found, so that a damaged one does not displace a good one. */
    private void checkNewest() throws IOException {
        int good = 0;
        for (Stored backup : whole(own())) {
            Optional<String> damage = check.damage(backup.name());
            if (damage.isPresent()) {
                report(backup.name(), damage.get());
            } else if (++good == settings.keep()) {
                return;
            }
        }
    }

    private void look() throws IOException {
        List<Stored> own = own();
        newest = whole(own).stream().findFirst();
        looked = clock.instant();
        missing.compare(
                own.stream().filter(Stored::whole).toList(),
                newest.filter(_ -> source.leads().getAsBoolean()),
                settings.keep(),
                looked);
    }

    /** A backup that has the newest block already stays the newest one, however old it is. */
    private boolean isDue(ServedGeneration serving) {
        return newest.filter(made -> made.name().equals(name(serving))
                        || clock.instant().isBefore(made.changed().plus(settings.every())))
                .isEmpty();
    }

    private String name(ServedGeneration serving) {
        return source.prefix() + serving.getHead().getBlockNumber();
    }

    private void backUp(ServedGeneration serving) {
        String name = name(serving);
        LOG.info("Backing up what the party serves, to {}", store);
        try {
            source.saver()
                    .save(
                            serving,
                            new StoreTarget(store, name),
                            () -> closed || !source.leads().getAsBoolean() || isReplaced(serving.getHead()));
        } catch (RuntimeException e) {
            abandon(name);
            throw e;
        }
        // It may have taken the place of a damaged one, where no newer block has come.
        damaged.remove(name);
        LOG.info("The backup {} is complete", name);
    }

    /** Each attempt has a newer block, and so a new folder. The next leader may be writing to this one, though. */
    private void abandon(String name) {
        try {
            if (!closed && source.leads().getAsBoolean()) {
                deleteUnfinished(begun -> begun.name().equals(name));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("The unfinished backup {} will be deleted later", name, e);
        }
    }

    /** Whether another block has taken the place of the one that is saved: no party could go on from there. */
    private boolean isReplaced(EpochBinding saved) {
        return source.view().get().stream()
                .flatMap(view -> view.getServing().getWindowList().stream())
                .anyMatch(now ->
                        now.getEpoch() == saved.getEpoch() && !now.getDigest().equals(saved.getDigest()));
    }

    /** Returns this party's whole backups that are not known to be damaged, newest first. */
    private List<Stored> whole(List<Stored> own) {
        damaged.keySet()
                .removeIf(name -> own.stream().noneMatch(stored -> stored.name().equals(name)));
        return own.stream()
                .filter(stored -> stored.whole() && !damaged.containsKey(stored.name()))
                .sorted(Comparator.comparing(Stored::changed).reversed())
                .toList();
    }

    private List<Stored> own() throws IOException {
        List<Stored> listed = store.list(source.prefix());
        Instant now = clock.instant();
        firstListed.keySet().retainAll(listed);
        // Backups whose dates become equal keep this order.
        return listed.stream()
                .sorted(Comparator.comparing(Stored::changed).reversed())
                .map(stored -> new Stored(
                        stored.name(),
                        stored.whole(),
                        Comparators.min(stored.changed(), firstListed.merge(stored, now, Comparators::min))))
                .toList();
    }

    /** A time in the future means that the clock has been set back, and must not prolong the wait. */
    private boolean isWithin(Duration period, Instant since) {
        Instant now = clock.instant();
        return !now.isBefore(since) && now.isBefore(since.plus(period));
    }

    private void keepNewest(Stream<Stored> backups, String kind) throws IOException {
        for (Stored old : backups.sorted(Comparator.comparing(Stored::changed).reversed())
                .skip(settings.keep())
                .toList()) {
            delete(old, "there are " + settings.keep() + " newer " + kind);
        }
    }

    private void deleteUnfinished(Predicate<Stored> givenUp) throws IOException {
        for (Stored begun : own()) {
            if (!begun.whole() && givenUp.test(begun)) {
                delete(begun, "it was never finished");
            }
        }
    }

    private void delete(Stored backup, String why) throws IOException {
        LOG.info("Deleting the backup {}, since {}", backup.name(), why);
        store.delete(backup.name());
    }

    private void report(String backup, String what) {
        damaged.put(backup, "In the backup " + backup + ", " + what + ". Delete it, and check the disk it is on.");
        LOG.error("{}", damaged.get(backup));
    }

    @Override
    public void close() {
        closed = true;
    }
}
