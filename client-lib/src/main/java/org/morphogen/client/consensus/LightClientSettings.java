package org.morphogen.client.consensus;

import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.DirectHttp;
import org.morphogen.transport.http.EthereumNodeHttp;
import org.morphogen.transport.http.EthereumNodeUrl;
import org.morphogen.transport.http.HttpTransport;

/** Where a {@link LightClient} syncs from. Immutable: each {@code with} method returns a copy. */
public final class LightClientSettings {
    /** How long a request may take, unless {@link #withTransport} says otherwise. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final int MAX_CHECKPOINT_DAYS = 365;
    private static final int MAX_SERVERS = 8;

    private final List<URI> servers;
    private final BeaconChain chain;
    private Optional<Bytes32> checkpoint = Optional.empty();
    private Supplier<CheckpointStore> store = CheckpointStore::inMemory;
    private Duration maxAge = Duration.ofMinutes(2);
    private OptionalInt maxCheckpointDays = OptionalInt.empty();
    private Optional<Function<URI, HttpTransport>> transport = Optional.empty();
    private Function<URI, Duration> timeout = any -> DEFAULT_TIMEOUT;
    private InstantSource clock = InstantSource.system();

    private LightClientSettings(List<URI> servers, BeaconChain chain) {
        this.servers = servers;
        this.chain = chain;
    }

    /**
     * Names a consensus client with the light client API, which need not be trusted.
     *
     * @param consensus the URL of its Beacon API. User and password in it are sent as basic authorization
     */
    public static LightClientSettings of(URI consensus, BeaconChain chain) {
        return of(List.of(consensus), chain);
    }

    /**
     * Names up to eight consensus clients. The light client begins with the first, and moves on when one fails, lies,
     * is slow or falls behind.
     */
    public static LightClientSettings of(List<URI> consensus, BeaconChain chain) {
        List<URI> servers = List.copyOf(consensus);
        if (servers.isEmpty() || servers.size() > MAX_SERVERS) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--consensus: name from 1 to " + MAX_SERVERS + " consensus clients.");
        }
        if (servers.stream().map(LightClientSettings::urlOf).distinct().count() < servers.size()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--consensus: a consensus client is named twice. Leave one out.");
        }
        return new LightClientSettings(servers, chain);
    }

    private static EthereumNodeUrl urlOf(URI server) {
        if (!String.valueOf(server.getScheme()).matches("(?i)https?") || server.getHost() == null) {
            throw FailureReason.SETTINGS_INVALID.because("--consensus: needs a URL such as http://127.0.0.1:5052.");
        }
        return EthereumNodeUrl.of(server);
    }

    /**
     * Names a recent finalized checkpoint root. Without one, and without a stored one, the light client
     * trusts one on which the consensus clients that answer agree, and {@linkplain LightClient#warnings warns} of that.
     */
    public LightClientSettings withCheckpoint(Bytes32 root) {
        return with(copy -> copy.checkpoint = Optional.of(root));
    }

    /**
     * Sets the age, from 1 to 365 days, beyond which a given or stored checkpoint is refused. The default is the
     * safe one: 14 days, and 7 from Gloas on. Following an older one causes a {@linkplain LightClient#warnings warning}.
     */
    public LightClientSettings withMaxCheckpointDays(int days) {
        if (days < 1 || days > MAX_CHECKPOINT_DAYS) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--max-checkpoint-days: must be from 1 to " + MAX_CHECKPOINT_DAYS + ".");
        }
        return with(copy -> copy.maxCheckpointDays = OptionalInt.of(days));
    }

    /** Keeps newer checkpoints with their committees, so that only the first start needs a bootstrap. */
    public LightClientSettings withStore(CheckpointStore checkpoints) {
        return with(copy -> copy.store = () -> checkpoints);
    }

    /** Sets the age at which a signed block no longer counts as a head: two minutes by default, zero for no limit. */
    public LightClientSettings withMaxAge(Duration age) {
        if (age.isNegative()) {
            throw FailureReason.SETTINGS_INVALID.because("maxAge: must not be negative.");
        }
        return with(copy -> copy.maxAge = age);
    }

    /**
     * Replaces the direct connection, which a client with a proxy accepts only on loopback.
     *
     * @param transports makes a transport for each consensus client, which the light client closes
     * @param requestTimeout for a request with its whole reply
     */
    public LightClientSettings withTransport(Supplier<HttpTransport> transports, Duration requestTimeout) {
        return withTransports(any -> transports.get(), any -> requestTimeout);
    }

    /** Does the same by each consensus client's URL, for example to reach only some through a proxy. */
    public LightClientSettings withTransports(
            Function<URI, HttpTransport> transports, Function<URI, Duration> requestTimeout) {
        return with(copy -> {
            copy.transport = Optional.of(transports);
            copy.timeout = requestTimeout;
        });
    }

    /** Replaces the system's clock, which tells the current slot. */
    public LightClientSettings withClock(InstantSource wallClock) {
        return with(copy -> copy.clock = wallClock);
    }

    private LightClientSettings with(Consumer<LightClientSettings> change) {
        LightClientSettings copy = new LightClientSettings(servers, chain);
        copy.checkpoint = checkpoint;
        copy.store = store;
        copy.maxAge = maxAge;
        copy.maxCheckpointDays = maxCheckpointDays;
        copy.transport = transport;
        copy.timeout = timeout;
        copy.clock = clock;
        change.accept(copy);
        return copy;
    }

    List<EthereumNodeHttp> openHttp() {
        return servers.stream()
                .map(url -> new EthereumNodeHttp(
                        urlOf(url), timeout.apply(url), EthereumNodeHttp.Encoding.GZIP, transportTo(url)))
                .toList();
    }

    private HttpTransport transportTo(URI url) {
        return transport.map(open -> open.apply(url)).orElseGet(() -> new DirectHttp(DEFAULT_TIMEOUT));
    }

    boolean bypassesProxy() {
        return transport.isEmpty() && !servers.stream().allMatch(DirectHttp::isLoopback);
    }

    WeakSubjectivity weakSubjectivity() {
        return new WeakSubjectivity(chain, clock, maxCheckpointDays);
    }

    BeaconChain chain() {
        return chain;
    }

    Optional<Bytes32> checkpoint() {
        return checkpoint;
    }

    CheckpointStore store() {
        return store.get();
    }

    Duration maxAge() {
        return maxAge;
    }

    InstantSource clock() {
        return clock;
    }
}
