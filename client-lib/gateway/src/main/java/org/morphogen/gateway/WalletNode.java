package org.morphogen.gateway;

import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.client.MorphogenClient;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.ethereum.EthereumNodeClient;
import org.morphogen.gateway.evm.EvmBundle;
import org.morphogen.gateway.evm.EvmProcess;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.HeaderTrust;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.head.PartyConnection;
import org.morphogen.gateway.head.TrustedNode;
import org.morphogen.gateway.head.TrustedSource;
import org.morphogen.gateway.helios.Helios;
import org.morphogen.gateway.history.Filter;
import org.morphogen.gateway.history.History;
import org.morphogen.gateway.history.Relay;
import org.morphogen.gateway.history.SentStore;
import org.morphogen.gateway.http.GatewayStatus;
import org.morphogen.gateway.methods.ChainMethods;
import org.morphogen.gateway.methods.EvmCalls;
import org.morphogen.gateway.methods.StateMethods;
import org.morphogen.gateway.methods.Subscriptions;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.rpc.RpcMethods;
import org.morphogen.gateway.state.PrivateState;
import org.morphogen.server.lifecycle.ClosingStack;
import org.morphogen.server.lifecycle.MonotonicClock;
import org.morphogen.server.lifecycle.PeriodicTask;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All that answers a wallet, put together, and the threads that keep it current. Thread-safe. */
final class WalletNode implements GatewayStatus, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WalletNode.class);
    private static final Duration HEAD_POLL = Duration.ofMillis(50);
    private static final Duration HEALTH_POLL = Duration.ofSeconds(1);
    private static final Map<Long, String> CHAINS =
            Map.of(1L, "Ethereum mainnet", 11_155_111L, "Sepolia", 560_048L, "Hoodi");

    private final ClosingStack parts =
            new ClosingStack(e -> LOG.error("A part of the gateway could not be stopped", e));
    private final GatewaySettings settings;
    private final PartyConnection parties;
    private final HeaderTrust trust;
    private final ChainHead head;
    private final PrivateState state;
    private final Optional<EvmProcess> evm;
    private final Optional<History> history;
    private final ChainMethods chainMethods;
    private final RpcMethods methods;

    /** @param connect connects to both parties, or fails with the reason */
    WalletNode(Supplier<MorphogenClient> connect, GatewaySettings settings) throws InterruptedException {
        this.settings = settings;
        try {
            this.parties = parts.add(new PartyConnection(connect));
            Optional<Upstream> upstream = client(settings.peers().upstream())
                    .map(node -> new Upstream(node::call, settings.head().timeout(), settings.chainId()));
            Optional<EthereumNodeClient> relayNode = client(settings.peers().relay());
            this.trust = new HeaderTrust(sources());
            HeaderChain chain = new HeaderChain(upstream, trust);
            this.head = new ChainHead(parties, trust, chain, settings.head(), InstantSource.system());
            NamedBlocks names = new NamedBlocks(head, trust, chain, upstream);
            SentStore sent = new SentStore(settings.folder().resolve("private/sent-" + settings.chainId()));
            Optional<Relay> relay = relayNode.map(node -> new Relay(node::reply, sent, head::last));
            this.history = upstream.map(node -> History.of(names, node, sent, settings.limits()));
            this.state = parts.add(new PrivateState(
                    new PartyState(parties, head, chain),
                    settings.folder().resolve("code"),
                    Optional.of(settings.folder().resolve("private/reads-" + settings.chainId() + ".json"))
                            .filter(_ -> settings.remembers()),
                    settings.roundPause()));
            this.evm = settings.evm()
                    .map(of -> parts.add(new EvmProcess(
                            () -> EvmBundle.find(of.launcher(), settings.folder()), settings.chainId(), of.fork())));
            this.chainMethods = new ChainMethods(names, history, relay);
            this.methods = new StateMethods(
                    settings.chainId(), names, state, evm.map(one -> new EvmCalls(one, names)), relay, chainMethods);
        } catch (RuntimeException | InterruptedException e) {
            parts.close();
            throw e;
        }
    }

    private Optional<EthereumNodeClient> client(Optional<URI> url) {
        return url.map(one -> parts.add(new EthereumNodeClient(one)));
    }

    private List<TrustedSource> sources() throws InterruptedException {
        List<TrustedSource> sources = new ArrayList<>();
        client(settings.peers().headers()).ifPresent(node -> sources.add(new TrustedNode(node::call)));
        if (settings.peers().helios().isPresent()) {
            sources.add(parts.add(Helios.start(
                    settings.peers().helios().get(),
                    settings.chainId(),
                    settings.folder().resolve("helios"))));
        }
        return sources;
    }

    /** Tries the parties once, then follows them in the background. Fails only if no wait can mend the settings. */
    void start() {
        try {
            var _ = parties.blocks();
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.SETTINGS_INVALID) {
                throw e;
            }
            LOG.warn("Waiting for the parties. {}", e.explain());
        }
        ProblemLog log = new ProblemLog(InstantSource.system());
        repeat("chain-head", HEAD_POLL, head::poll);
        repeat("health", HEALTH_POLL, () -> log.update(problems()));
        repeat("remembered-reads", HEALTH_POLL, state::save);
        Changes blocks = new Changes(head);
        repeat("list-follower", HEAD_POLL, () -> {
            Optional<BlockInfo> latest = blocks.await();
            if (latest.isPresent()) {
                state.follow(latest.get());
            }
        });
        history.ifPresent(one -> {
            Changes changes = new Changes(head);
            repeat("block-follower", HEAD_POLL, () -> follow(one, changes.await()));
        });
    }

    private void repeat(String name, Duration delay, PeriodicTask.Step step) {
        parts.add(PeriodicTask.start(name, MonotonicClock.SYSTEM, delay, step));
    }

    private static void follow(History history, Optional<BlockInfo> latest) throws InterruptedException {
        try {
            if (latest.isPresent()) {
                history.follow(latest.get());
            }
        } catch (RpcError e) {
            LOG.debug("New blocks were not fetched; whoever needs them hears why.");
        }
    }

    /** Waits for one new latest block after another. Not thread-safe. */
    private static final class Changes {
        private final ChainHead head;
        private Optional<BlockInfo> known = Optional.empty();

        Changes(ChainHead head) {
            this.head = head;
        }

        Optional<BlockInfo> await() throws InterruptedException {
            known = head.awaitOther(known);
            return known;
        }
    }

    RpcMethods methods() {
        return methods;
    }

    /** Opens the feed that eth_subscribe names. */
    Subscriptions.Changes subscribe(Parameters parameters) throws InterruptedException {
        Filter feed = chainMethods.feed(parameters);
        Changes changes = new Changes(head);
        return () -> changes.await().isEmpty() ? List.of() : feed.changes(head);
    }

    boolean isAsking() {
        return state.isAsking();
    }

    @Override
    public List<String> description() {
        long id = settings.chainId();
        String chain = CHAINS.containsKey(id) ? CHAINS.get(id) + " (id " + id + ")" : "the one with id " + id;
        return Stream.concat(
                        Stream.of("The chain is " + chain + ". Answers rest on the word of " + trust.whose() + "."),
                        settings.lacks().stream())
                .toList();
    }

    @Override
    public String progress() {
        String latest = head.last()
                .map(block -> "The latest block is " + block.number() + ". ")
                .orElse("");
        try {
            return latest
                    + parties.heads().stream()
                            .map(one -> "Party " + one.party() + " is at block "
                                    + one.epoch().block().number() + ".")
                            .collect(Collectors.joining(" "));
        } catch (MorphogenException e) {
            return latest;
        }
    }

    @Override
    public SequencedMap<String, String> problems() {
        SequencedMap<String, String> problems = head.problems();
        evm.flatMap(EvmProcess::problem).ifPresent(why -> problems.put("the EVM", why));
        state.problem().ifPresent(why -> problems.put("the parties' answers", why));
        return problems;
    }

    @Override
    public boolean isPaused() {
        return state.isPaused();
    }

    @Override
    public void resume() {
        state.resume();
    }

    @Override
    public void close() {
        parts.close();
    }
}
