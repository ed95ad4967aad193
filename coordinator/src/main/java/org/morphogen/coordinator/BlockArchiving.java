package org.morphogen.coordinator;

import com.google.common.collect.Comparators;
import io.grpc.BindableService;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.morphogen.coordinator.cluster.membership.Membership;
import org.morphogen.coordinator.cluster.otherparty.OtherPartySettings;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyWatch;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.BlockSources;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.RecordedFile;
import org.morphogen.coordinator.following.archive.BlockArchive;
import org.morphogen.coordinator.following.archive.BlockArchiveEndpoint;
import org.morphogen.coordinator.following.archive.BlockArchiver;
import org.morphogen.coordinator.following.archive.RemoteArchives;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.PartyName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The coordinator's part in keeping what blocks changed: its own archive, if it has one, and ways to those of others.
 */
final class BlockArchiving implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlockArchiving.class);
    /** Hours in which mainnet's blocks add up to a gigabyte. */
    private static final int HOURS_OF_A_GIGABYTE = 40;

    /** Headers and access lists stay while their blocks can be in the window: 512 blocks take less time than this. */
    private static final Duration LONGEST_WINDOW = Duration.ofHours(2);

    private final CoordinatorSettings settings;
    private final Membership membership;
    private final Optional<BlockArchive> archive;
    private final RemoteArchives party;
    private final RemoteArchives otherParty;
    private Optional<BlockArchiver> archiver = Optional.empty();

    /** Opens the archive, unless the settings turn it off or name no execution client; fails with STORAGE_FAILED. */
    BlockArchiving(CoordinatorSettings settings, Membership membership) {
        this.settings = settings;
        this.membership = membership;
        this.archive = Optional.of(settings.archiveFolder(settings.coordinatorId()))
                .filter(_ -> settings.ethereumNode().isPresent()
                        && settings.keepBlocks().isPositive())
                .map(BlockArchive::new);
        this.party = new RemoteArchives(to -> GrpcChannels.channel(to, settings.tls(), Thread::startVirtualThread));
        PartyDialer other =
                settings.otherParty().map(OtherPartySettings::newDialer).orElse(PartyDialer.LOOPBACK);
        this.otherParty = new RemoteArchives(to -> other.channel(to, Thread::startVirtualThread));
    }

    /**
     * Returns where the party's followers find blocks, beside the execution clients. Fails with SETTINGS_INVALID if the
     * other party's coordinators cannot be called with these settings.
     */
    BlockSources sources(OtherPartyWatch watch) {
        return new BlockSources(
                near(),
                List.of(this::fromParty),
                settings.otherParty().map(other -> ofOtherParty(other, watch)).orElse(List.of()),
                block -> archive.ifPresent(own -> own.share(block)),
                block -> archive.ifPresent(own -> replace(own, block)),
                block -> archive.ifPresent(own -> own.backfill(block)));
    }

    /**
     * Settings that allow all of that party's coordinators also allow those that it has gained since. Each is a source of its own,
     * so that one with a wrong block does not hide the others.
     */
    private List<BlockSource> ofOtherParty(OtherPartySettings other, OtherPartyWatch watch) {
        if (!Set.copyOf(other.blockArchives()).equals(Set.copyOf(other.coordinators()))) {
            return otherParty.of(other.blockArchives());
        }
        return IntStream.range(0, other.coordinators().size() + PartyName.MAX_HOSTS)
                .<BlockSource>mapToObj(place -> parent -> otherParty.of(watch.reachable()).stream()
                        .skip(place)
                        .findFirst()
                        .flatMap(one -> one.after(parent)))
                .toList();
    }

    /** Returns the places in this process that keep blocks. */
    List<BlockSource> near() {
        List<BlockSource> near = new ArrayList<>();
        settings.blockFile()
                .map(RecordedFile::new)
                .ifPresent(file -> near.add(parent -> file.after(parent)
                        .map(found -> archive.map(own -> own.orRepaired(found)).orElse(found))));
        archive.ifPresent(near::add);
        return near;
    }

    /** The party has the block already, so a full disk must not stop it here. */
    private static void replace(BlockArchive own, BlockChanges right) {
        try {
            own.replace(right);
            LOG.info(
                    "Block {} was incomplete in the archive; replacing it",
                    right.block().number());
        } catch (MorphogenException e) {
            LOG.warn("{}", e.explain());
        }
    }

    /** Returns the block after this one from the first of the party's other coordinators that has it. */
    private Optional<BlockChanges> fromParty(BlockInfo parent) {
        return party.of(membership.otherCoordinators(settings.coordinatorId())).stream()
                .flatMap(one -> one.after(parent).stream())
                .findFirst();
    }

    /** Returns the service that gives the archive's blocks to others, if there is an archive. */
    Optional<BindableService> service() {
        return archive.map(BlockArchiveEndpoint::new);
    }

    /** Returns the first block from which the archive has no gap; empty if it has no block. */
    OptionalLong oldest() {
        return archive.map(BlockArchive::oldest).orElse(OptionalLong.empty());
    }

    /** Registers how far the archive reaches, if there is one. */
    void measure(MeterRegistry registry) {
        archive.ifPresent(own -> {
            gauge(registry, "oldest", "Oldest block from which the archive has no gap up to its newest.", own::oldest);
            gauge(registry, "newest", "The newest block in the archive.", own::newest);
        });
    }

    private static void gauge(MeterRegistry registry, String which, String description, Supplier<OptionalLong> block) {
        Gauge.builder(
                        "morphogen.archive." + which + ".block",
                        () -> block.get().stream().asDoubleStream().findFirst().orElse(Double.NaN))
                .description(description)
                .register(registry);
    }

    /**
     * Starts to keep new blocks.
     *
     * @param pause time between two looks for new blocks
     */
    void start(Duration pause) {
        archive.ifPresent(_ -> LOG.info(
                "State changes are archived for {} days. On mainnet that takes about {} GB; the disk has {} GB left",
                settings.keepBlocks().toDays(),
                settings.keepBlocks().toHours() / HOURS_OF_A_GIGABYTE,
                settings.snapshots().toFile().getUsableSpace() / 1_000_000_000));
        archiver = archive.flatMap(own -> settings.chain().openNodes().map(nodes -> {
            // The other coordinators are always asked, so that they do not all make the execution client trace each
            // block.
            BlockSources places = new BlockSources(List.of(own, this::fromParty), List.of(), List.of(), own::share);
            return new BlockArchiver(own, places, nodes, Comparators.max(settings.keepBlocks(), LONGEST_WINDOW), pause);
        }));
        archiver.ifPresent(BlockArchiver::start);
    }

    @Override
    public void close() {
        archiver.ifPresent(BlockArchiver::close);
        party.close();
        otherParty.close();
    }
}
