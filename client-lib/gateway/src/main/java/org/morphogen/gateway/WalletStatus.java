package org.morphogen.gateway;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.dashboard.GatewayStatus;
import org.morphogen.gateway.dashboard.Overview;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.history.PendingTransactions;
import org.morphogen.gateway.holdings.EnsName;
import org.morphogen.gateway.holdings.Holdings;
import org.morphogen.gateway.holdings.HoldingsMethod;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** Presents a wallet to the dashboard, also while it waits for its parties or rests. Thread-safe. */
record WalletStatus(Periods periods, GatewaySettings settings) implements GatewayStatus {
    private WalletStarter wallet() {
        return periods.current().wallet();
    }

    @Override
    public List<String> description() {
        return wallet().description();
    }

    @Override
    public List<String> problems() {
        return periods.isResting() ? List.of() : List.copyOf(wallet().problems().values());
    }

    @Override
    public Overview overview() {
        boolean isResting = periods.isResting();
        Periods.Period period = periods.current();
        Parties parties = period.connection().parties();
        PartyLink now = period.connection().link().get();
        Optional<WalletService> service = period.wallet().service();
        Optional<WalletNode> node = service.map(WalletService::node);
        boolean hasList =
                node.map(one -> one.state().contracts().status().isPresent()).orElse(true);
        return new Overview(
                node.map(WalletStatus::chainOf),
                isResting ? now.describeResting() : now.describe(parties, heads(node, parties)),
                period.sentBytes(),
                period.receivedBytes(),
                node.map(WalletNode::trustSummary)
                        .map(trust -> List.of(trust.ofBlocks(), trust.ofCarriedValues()))
                        .orElse(List.of()),
                Stream.concat(now.proxyWarning().stream(), service.stream().flatMap(one -> one.warnings().stream()))
                        .toList(),
                node.stream()
                        .flatMap(one -> one.state().suspectContracts().stream())
                        .map(HoldingsMethod::reworded)
                        .toList(),
                !isResting && node.filter(one -> one.state().isBackingOff()).isPresent(),
                isResting,
                new Observers(settings, now.parties(), hasList, parties.chain().servesBlocks()).all());
    }

    /** Asks only while there is a head. Else each refresh of the page could retry a download that a party withholds. */
    private static List<PartyHead> heads(Optional<WalletNode> node, Parties parties) {
        try {
            return node.flatMap(one -> one.head().unheld()).isPresent() ? parties.heads() : List.of();
        } catch (MorphogenException e) {
            return List.of();
        }
    }

    private static Overview.Chain chainOf(WalletNode node) {
        long id = node.chainId().value();
        return new Overview.Chain(
                node.chainId().name().orElse("Chain " + id),
                id,
                node.head().last().map(BlockInfo::number));
    }

    @Override
    public void resume() {
        wallet().node().ifPresent(node -> node.state().resume());
    }

    @Override
    public Optional<PendingTransactions> pending() {
        return wallet().node().map(WalletNode::pending);
    }

    @Override
    public Address resolve(String name, Cancellation cancellation) throws InterruptedException {
        EnsName parsed = EnsName.parse(name);
        return periods.run(wallet -> parsed.resolve(nodeOf(wallet).methods(), cancellation));
    }

    @Override
    public Holdings holdings(Address holder, Cancellation cancellation) throws InterruptedException {
        return periods.run(wallet -> nodeOf(wallet).holdings().read(holder, cancellation));
    }

    private WalletNode nodeOf(WalletStarter wallet) {
        return wallet.node().orElseThrow(() -> RpcError.failed(String.join(" ", problems())));
    }
}
