package org.morphogen.gateway;

import java.nio.file.Path;
import java.time.Duration;
import org.morphogen.gateway.contracts.ContractList;
import org.morphogen.gateway.head.ChainId;
import org.morphogen.gateway.head.HeadSettings;
import org.morphogen.gateway.history.HistoryLimits;
import org.morphogen.gateway.state.Remembered;

/**
 * The subset of {@link GatewaySettings} that affects JSON-RPC results and outgoing traffic. The EIP-1193 provider in
 * TypeScript has the same settings.
 */
record WalletSettings(
        ChainId chainId,
        Path folder,
        Remembered remembered,
        boolean hasSingleCaller,
        Duration roundPause,
        HeadSettings head,
        HistoryLimits limits,
        ContractList publicContracts) {
    static WalletSettings of(GatewaySettings all, ChainId chainId) {
        return new WalletSettings(
                chainId,
                all.folder(),
                all.remembered(),
                all.hasSingleCaller(),
                all.roundPause(),
                all.head(),
                all.limits(),
                all.publicContracts().apply(chainId.value()));
    }
}
