package org.morphogen.client.consensus;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.PrintableText;

/**
 * A beacon chain's genesis, sizes and fork schedule. Mainnet, Sepolia and Hoodi are built in. Never take these from the
 * consensus client: a fork's epoch decides which field a Merkle branch proves. Immutable.
 */
public final class BeaconChain {
    private static final String GENESIS_ROOT = "GENESIS_VALIDATORS_ROOT";
    private static final Pattern KEYS = Pattern.compile("GENESIS_(VALIDATORS_ROOT|TIME)|CONFIG_NAME|PRESET_BASE"
            + "|SLOTS_PER_EPOCH|EPOCHS_PER_SYNC_COMMITTEE_PERIOD|SYNC_COMMITTEE_SIZE|SLOT_DURATION_MS|SECONDS_PER_SLOT"
            + "|[A-Z0-9]+_FORK_(EPOCH|VERSION)");
    private static final int VERSION_BYTES = 4;
    private static final byte DOMAIN_SYNC_COMMITTEE = 7;
    private static final long MAX_SLOT_SECONDS = 86_400;
    private static final long MAX_SIZE = 1 << 16;
    private static final long MAX_SEATS = 4096;

    private final BeaconConfig config;
    private final String name;
    private final Bytes32 genesisRoot;
    private final Instant genesis;
    private final Duration slotDuration;
    private final long epochSlots;
    private final long periodSlots;
    private final int seats;
    private final List<Scheduled> forks = new ArrayList<>();
    private final SortedMap<String, Long> unknownForks;

    private record Scheduled(Fork fork, long epoch, Bytes32 domain) {}

    private BeaconChain(long chainId, BeaconConfig config) {
        if (config.text(GENESIS_ROOT).isEmpty() || config.text("GENESIS_TIME").isEmpty()) {
            throw new IllegalArgumentException("a chain that is not built in needs both " + GENESIS_ROOT
                    + " and GENESIS_TIME. Copy them from /eth/v1/beacon/genesis of a consensus client that you trust");
        }
        this.config = config;
        this.name = config.text("CONFIG_NAME")
                .map(text -> text.replaceAll("\\p{Cc}", " ").strip())
                .filter(text -> !text.isEmpty())
                .orElse("chain " + chainId);
        this.genesisRoot = Bytes32.of(required(GENESIS_ROOT, config.bytes(GENESIS_ROOT, Bytes32.LENGTH)));
        this.genesis = Instant.ofEpochSecond(required("GENESIS_TIME", config.number("GENESIS_TIME", 0, 1L << 34)));
        this.slotDuration = config.number("SLOT_DURATION_MS", 100, 1000 * MAX_SLOT_SECONDS)
                .map(Duration::ofMillis)
                .orElseGet(() -> Duration.ofSeconds(
                        config.number("SECONDS_PER_SLOT", 1, MAX_SLOT_SECONDS).orElse(12L)));
        boolean isMinimal = isMinimal(config);
        this.epochSlots = config.number("SLOTS_PER_EPOCH", 1, MAX_SIZE).orElse(isMinimal ? 8L : 32L);
        this.periodSlots = epochSlots
                * config.number("EPOCHS_PER_SYNC_COMMITTEE_PERIOD", 1, MAX_SIZE).orElse(isMinimal ? 8L : 256L);
        this.seats = config.number("SYNC_COMMITTEE_SIZE", Byte.SIZE, MAX_SEATS)
                .orElse(isMinimal ? 32L : 512L)
                .intValue();
        if (seats % Byte.SIZE != 0) {
            throw new IllegalArgumentException("SYNC_COMMITTEE_SIZE must be a multiple of 8");
        }
        this.unknownForks = config.unknownForks();
        required(Fork.CAPELLA.epochKey(), config.epoch(Fork.CAPELLA.epochKey()));
        for (Fork fork : Fork.values()) {
            config.epoch(fork.epochKey()).ifPresent(epoch -> schedule(fork, epoch));
        }
    }

    /**
     * Returns the beacon chain of the execution chain with this id.
     *
     * @throws MorphogenException SETTINGS_INVALID unless that is mainnet, Sepolia or Hoodi
     */
    public static BeaconChain of(long chainId) {
        return new BeaconChain(
                chainId,
                builtIn(chainId)
                        .orElseThrow(() -> FailureReason.SETTINGS_INVALID.because(
                                "The light client knows mainnet, Sepolia and Hoodi, but not chain " + chainId
                                        + ". Pass that chain's config.yaml with --consensus-config, or an execution"
                                        + " client of your own with --headers.")));
    }

    /**
     * Returns a chain of your own, or a built-in one with corrections.
     *
     * @param keys those of the consensus specification's config.yaml, with GENESIS_VALIDATORS_ROOT and GENESIS_TIME
     * @throws MorphogenException SETTINGS_INVALID if a key is missing or wrong
     */
    public static BeaconChain of(long chainId, Map<String, String> keys) {
        return of(chainId, new BeaconConfig(keys), "The beacon chain's config");
    }

    /** Reads the keys of {@link #of(long, Map)} from a YAML or JSON file. */
    public static BeaconChain load(long chainId, Path file) {
        try {
            return of(chainId, BeaconConfig.read(file), file.toString());
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("The beacon chain's config " + file + " cannot be read: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    private static BeaconChain of(long chainId, BeaconConfig given, String source) {
        try {
            if (given.keys().keySet().stream().noneMatch(KEYS.asMatchPredicate())) {
                throw new IllegalArgumentException("it has no config.yaml key, such as GLOAS_FORK_EPOCH");
            }
            Optional<String> root = given.text(GENESIS_ROOT);
            return new BeaconChain(
                    chainId,
                    builtIn(chainId)
                            .filter(known -> root.isEmpty()
                                    || known.text(GENESIS_ROOT).orElseThrow().equalsIgnoreCase(root.get()))
                            .map(known -> known.overlaidBy(given))
                            .orElse(given));
        } catch (IllegalArgumentException e) {
            throw FailureReason.SETTINGS_INVALID.because(source + ": " + e.getMessage() + ".");
        }
    }

    private static Optional<BeaconConfig> builtIn(long chainId) {
        try (InputStream in = Objects.requireNonNull(BeaconChain.class.getResourceAsStream("networks.json"))) {
            JsonNode networks = new ObjectMapper().readTree(in);
            return Optional.ofNullable(networks.get(Long.toString(chainId))).map(BeaconConfig::of);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isMinimal(BeaconConfig config) {
        String preset = config.text("PRESET_BASE").orElse("mainnet");
        if (!preset.equals("mainnet") && !preset.equals("minimal")) {
            throw new IllegalArgumentException("PRESET_BASE must be mainnet or minimal");
        }
        return preset.equals("minimal");
    }

    private static <T> T required(String key, Optional<T> value) {
        return value.orElseThrow(() -> new IllegalArgumentException(key + " is missing; add it"));
    }

    private void schedule(Fork fork, long epoch) {
        if (List.of(Fork.values()).indexOf(fork) != forks.size()
                || (!forks.isEmpty() && epoch < forks.getLast().epoch())) {
            throw new IllegalArgumentException(fork.epochKey() + " needs all earlier forks, at no later epochs");
        }
        byte[] version = required(fork.versionKey(), config.bytes(fork.versionKey(), VERSION_BYTES));
        byte[] forkDataRoot = Ssz.hash(Ssz.packed(version), genesisRoot).bytes();
        byte[] domain = new byte[Bytes32.LENGTH];
        domain[0] = DOMAIN_SYNC_COMMITTEE;
        System.arraycopy(forkDataRoot, 0, domain, VERSION_BYTES, Bytes32.LENGTH - VERSION_BYTES);
        forks.add(new Scheduled(fork, epoch, Bytes32.of(domain)));
    }

    /** Returns a name for messages, such as "mainnet". */
    public String name() {
        return name;
    }

    /** Returns the genesis validators root, which tells beacon chains apart. */
    public Bytes32 genesisRoot() {
        return genesisRoot;
    }

    Duration slotDuration() {
        return slotDuration;
    }

    long epochSlots() {
        return epochSlots;
    }

    int seats() {
        return seats;
    }

    long periodOf(long slot) {
        return slot / periodSlots;
    }

    long slotAt(Instant time) {
        return Math.max(0, Duration.between(genesis, time).dividedBy(slotDuration));
    }

    Instant timeOf(long slot) {
        return genesis.plus(slotDuration.multipliedBy(slot));
    }

    Fork forkAt(long slot) throws SyncException {
        return scheduledAt(slot).fork();
    }

    boolean hasBegun(Fork fork, long slot) {
        return forks.stream().anyMatch(one -> one.fork() == fork && one.epoch() <= slot / epochSlots);
    }

    /** Returns the last fork that began after one slot, and no later than another. */
    Optional<Fork> forkBetween(long after, long until) {
        return forks.reversed().stream()
                .map(Scheduled::fork)
                .filter(fork -> !hasBegun(fork, after) && hasBegun(fork, until))
                .findFirst();
    }

    /** Returns the domain of sync committee signatures over the block of this slot. */
    Bytes32 domainAt(long slot) throws SyncException {
        return scheduledAt(slot).domain();
    }

    private Scheduled scheduledAt(long slot) throws SyncException {
        return forks.reversed().stream()
                .filter(fork -> fork.epoch() <= slot / epochSlots)
                .findFirst()
                .orElseThrow(() -> SyncException.invalid("a slot before Capella"));
    }

    void requireKnownFork(long slot) throws SyncException {
        for (Map.Entry<String, Long> fork : unknownForks.entrySet()) {
            if (fork.getValue() <= slot / epochSlots) {
                throw SyncException.unknownFork(fork.getKey());
            }
        }
    }

    /** Returns the first way in which another fork schedule differs, as a clause about its owner. */
    Optional<String> differenceTo(BeaconConfig other) {
        for (Fork fork : Fork.values()) {
            Optional<Long> ours = config.epoch(fork.epochKey());
            Optional<Long> theirs = other.epoch(fork.epochKey());
            if (!ours.equals(theirs)) {
                return difference(fork.epochKey(), theirs, ours);
            }
            String version = fork.versionKey();
            if (ours.isPresent()
                    && other.bytes(version, VERSION_BYTES)
                            .filter(one -> !Arrays.equals(
                                    one, config.bytes(version, VERSION_BYTES).orElseThrow()))
                            .isPresent()) {
                return difference(version, other.text(version), config.text(version));
            }
        }
        return other.unknownForks().entrySet().stream()
                .findFirst()
                .map(fork -> "schedules the fork " + PrintableText.of(fork.getKey()) + " for epoch " + fork.getValue()
                        + ", which this release does not know");
    }

    private static Optional<String> difference(String key, Optional<?> theirs, Optional<?> ours) {
        return Optional.of("has " + key + " " + theirs.map(String::valueOf).orElse("unscheduled")
                + ", but the light client has " + ours.map(String::valueOf).orElse("it unscheduled"));
    }

    @Override
    public String toString() {
        return name;
    }
}
