package org.morphogen.gateway;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.dashboard.GatewayStatus;
import org.morphogen.gateway.dashboard.Overview;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.history.PendingTransactions;
import org.morphogen.gateway.holdings.Holdings;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** Presents a wallet to the dashboard, also while it waits for its parties. Thread-safe. */
record WalletStatus(WalletStarter wallet, Parties parties, Supplier<PartyLink> link, GatewaySettings settings)
        implements GatewayStatus {
    @Override
    public List<String> description() {
        return wallet.description();
    }

    @Override
    public List<String> problems() {
        return List.copyOf(wallet.problems().values());
    }

    @Override
    public Overview overview() {
        PartyLink now = link.get();
        Optional<WalletNode> node = wallet.node();
        List<String> warnings = wallet.service().map(WalletService::warnings).orElse(List.of());
        boolean hasList =
                node.map(one -> one.state().contracts().status().isPresent()).orElse(true);
        return new Overview(
                node.map(WalletStatus::chainOf),
                now.describe(parties, heads()),
                now.sentBytes(),
                now.receivedBytes(),
                node.map(WalletNode::trustSummary)
                        .map(trust -> List.of(trust.ofBlocks(), trust.ofCarriedValues()))
                        .orElse(List.of()),
                Stream.concat(now.proxyWarning().stream(), warnings.stream()).toList(),
                node.filter(one -> one.state().isBackingOff()).isPresent(),
                new Observers(settings, now.parties(), hasList, parties.chain().servesBlocks()).all());
    }

    /** Asks only while there is a head. Else each refresh of the page could retry a download that a party withholds. */
    private List<PartyHead> heads() {
        try {
            return wallet.node().flatMap(node -> node.head().unheld()).isPresent() ? parties.heads() : List.of();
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
        wallet.node().ifPresent(node -> node.state().resume());
    }

    @Override
    public Optional<PendingTransactions> pending() {
        return wallet.node().map(WalletNode::pending);
    }

    @Override
    public Holdings holdings(Address holder, Cancellation cancellation) throws InterruptedException {
        return wallet.service()
                .orElseThrow(() -> RpcError.failed(String.join(" ", problems())))
                .holdings()
                .read(holder, cancellation);
    }
}
