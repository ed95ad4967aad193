package org.morphogen.gateway;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.evm.Evm;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.HeadChanges;
import org.morphogen.gateway.head.HeaderTrust;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.head.TrustedSource;
import org.morphogen.gateway.history.Filter;
import org.morphogen.gateway.history.History;
import org.morphogen.gateway.history.Relay;
import org.morphogen.gateway.history.SentStore;
import org.morphogen.gateway.methods.ChainMethods;
import org.morphogen.gateway.methods.DeadlineMethods;
import org.morphogen.gateway.methods.EvmCalls;
import org.morphogen.gateway.methods.FilterMethods;
import org.morphogen.gateway.methods.NodeMethods;
import org.morphogen.gateway.methods.StateMethods;
import org.morphogen.gateway.methods.Subscriptions;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.rpc.RpcMethods;
import org.morphogen.gateway.state.PrivateState;
import org.morphogen.gateway.state.StateFiles;
import org.morphogen.server.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All that answers a wallet, put together. It has no thread or connection of its own. Thread-safe. */
final class WalletNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WalletNode.class);

    private final Optional<Upstream> upstream;
    private final HeaderTrust trust;
    private final ChainHead head;
    private final PrivateState state;
    private final Optional<History> history;
    private final FilterMethods filters;
    private final RpcMethods methods;

    /** Whom the wallet asks. */
    record Peers(
            Parties parties,
            List<TrustedSource> sources,
            Optional<Upstream.Node> upstream,
            Optional<Relay.Node> relay,
            Optional<Evm> evm) {}

    WalletNode(Peers peers, WalletSettings settings, MonotonicClock clock, InstantSource wallClock) {
        this.upstream =
                peers.upstream().map(node -> new Upstream(node, settings.head().timeout(), settings.chainId(), clock));
        this.trust = new HeaderTrust(peers.sources());
        HeaderChain chain = new HeaderChain(upstream, trust);
        this.head = new ChainHead(peers.parties(), trust, chain, settings.head(), wallClock);
        NamedBlocks names = new NamedBlocks(head, trust, chain, upstream);
        SentStore sent = new SentStore(settings.folder().resolve("private/sent-" + settings.chainId()));
        Optional<Relay> relay = peers.relay().map(node -> new Relay(node, sent, head::last));
        this.history = upstream.map(node -> History.of(names, node, sent, settings.limits()));
        StateFiles files = new StateFiles(settings.folder(), settings.chainId(), settings.remembers());
        this.state = new PrivateState(peers.parties(), head, chain, files, settings.roundPause(), clock, wallClock);
        this.filters = new FilterMethods(names, history, clock);
        Optional<EvmCalls> calls = peers.evm().map(evm -> new EvmCalls(evm, names));
        RpcMethods ofChain = DeadlineMethods.around(new ChainMethods(names, history, relay, filters), upstream);
        this.methods = new NodeMethods(settings.chainId(), head, new StateMethods(names, state, calls, relay, ofChain));
    }

    RpcMethods methods() {
        return methods;
    }

    Optional<Upstream> upstream() {
        return upstream;
    }

    HeaderTrust trust() {
        return trust;
    }

    ChainHead head() {
        return head;
    }

    PrivateState state() {
        return state;
    }

    /** Fetches the blocks that a new latest block calls for. One thread calls this. */
    void followBlocks(BlockInfo latest) throws InterruptedException {
        try {
            if (history.isPresent()) {
                history.get().follow(latest);
            }
        } catch (RpcError e) {
            LOG.debug("New blocks were not fetched; whoever needs them hears why.");
        }
    }

    /** Opens what eth_subscribe names. */
    Subscriptions.Changes subscribe(Parameters parameters) throws InterruptedException {
        Filter filter = filters.ofSubscription(parameters);
        HeadChanges changes = new HeadChanges(head, ChainHead::last);
        return () -> changes.await().isEmpty() ? List.of() : filter.changes(head);
    }

    @Override
    public void close() {
        upstream.ifPresent(Upstream::close);
        state.close();
    }
}
