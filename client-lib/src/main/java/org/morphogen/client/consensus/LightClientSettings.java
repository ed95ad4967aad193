package org.morphogen.client.consensus;

import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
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

    private final EthereumNodeUrl url;
    private final BeaconChain chain;
    private Optional<Bytes32> checkpoint = Optional.empty();
    private Supplier<CheckpointStore> store = CheckpointStore::inMemory;
    private Duration maxAge = Duration.ofMinutes(2);
    private Supplier<HttpTransport> transport = () -> new DirectHttp(DEFAULT_TIMEOUT);
    private Duration timeout = DEFAULT_TIMEOUT;
    private InstantSource clock = InstantSource.system();

    private LightClientSettings(EthereumNodeUrl url, BeaconChain chain) {
        this.url = url;
        this.chain = chain;
    }

    /**
     * Names a consensus client with the light client API, which need not be trusted.
     *
     * @param consensus the URL of its Beacon API. User and password in it are sent as basic authorization
     */
    public static LightClientSettings of(URI consensus, BeaconChain chain) {
        if (!String.valueOf(consensus.getScheme()).matches("(?i)https?") || consensus.getHost() == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "A consensus client needs a URL such as http://127.0.0.1:5052.");
        }
        return new LightClientSettings(EthereumNodeUrl.of(consensus), chain);
    }

    /**
     * Names a finalized checkpoint root of the last two weeks. Without one, and without a stored one, the light client
     * trusts the consensus client's, and {@linkplain LightClient#warnings warns} of that.
     */
    public LightClientSettings withCheckpoint(Bytes32 root) {
        return with(copy -> copy.checkpoint = Optional.of(root));
    }

    /** Keeps newer checkpoints, so that the first one can stay for as long as the client runs every two weeks. */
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
     * Replaces the direct connection, which ignores the proxy of the parties' settings.
     *
     * @param transports makes each light client's transport, which that client closes
     * @param requestTimeout for a request with its whole reply
     */
    public LightClientSettings withTransport(Supplier<HttpTransport> transports, Duration requestTimeout) {
        return with(copy -> {
            copy.transport = transports;
            copy.timeout = requestTimeout;
        });
    }

    /** Replaces the system's clock, which tells the current slot. */
    public LightClientSettings withClock(InstantSource wallClock) {
        return with(copy -> copy.clock = wallClock);
    }

    private LightClientSettings with(Consumer<LightClientSettings> change) {
        LightClientSettings copy = new LightClientSettings(url, chain);
        copy.checkpoint = checkpoint;
        copy.store = store;
        copy.maxAge = maxAge;
        copy.transport = transport;
        copy.timeout = timeout;
        copy.clock = clock;
        change.accept(copy);
        return copy;
    }

    EthereumNodeHttp openHttp() {
        return new EthereumNodeHttp(url, timeout, EthereumNodeHttp.Encoding.GZIP, transport.get());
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
