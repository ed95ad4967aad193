package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.Authority;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;

/** Delegations (EIP-7702) and requests (EIP-7002, EIP-7251) that {@link RandomPrograms} does not make. */
final class PragueBlocks {
    private static final String WITHDRAWALS = "0x00000961ef480eb55e80d19ad83579a64c007002";
    private static final String CONSOLIDATIONS = "0x0000bbddc7ce488642fb579f8b00f3a590007251";
    private static final String NO_DELEGATE = HardTransactions.address(0);
    /** Writes the block's number to slot 1, and self-destructs. */
    private static final String DELEGATE = HardTransactions.address(0x2006);

    private final Authority authority = new Authority(new Random(7702));

    GethGenesis prepare(GethGenesis genesis) {
        return genesis.contract(DELEGATE, "0x4360015533ff", 0);
    }

    /** Makes eight blocks, and returns the accounts to compare. */
    List<String> mine(Geth geth) {
        overfillQueues(geth);
        delegate(geth);
        return List.of(authority.address(), WITHDRAWALS, CONSOLIDATIONS);
    }

    /** Queues more than a block dequeues, so that later blocks' system calls write slots that are in no trace. */
    private static void overfillQueues(Geth geth) {
        geth.mine(Stream.concat(requests(WITHDRAWALS, 56, 18), requests(CONSOLIDATIONS, 96, 5))
                .toList());
        for (String queue : List.of(WITHDRAWALS, CONSOLIDATIONS)) {
            assertThat(slot(geth, queue, "0x0")).as("excess of %s", queue).isPositive();
        }
    }

    private static Stream<Map<String, Object>> requests(String queue, int bytes, int count) {
        Map<String, Object> request =
                Map.of("to", queue, "data", "0x" + "11".repeat(bytes), "value", "0x1000", "gas", RandomPrograms.GAS);
        return Stream.generate(() -> request).limit(count);
    }

    private void delegate(Geth geth) {
        String account = authority.address();
        long nonce = nonce(geth);
        // Set and cleared within one transaction. The next one funds the account.
        geth.mine(List.of(
                RandomPrograms.authorizations(account, signed(DELEGATE, nonce), signed(NO_DELEGATE, nonce + 1)),
                Map.of("to", account, "value", "0xde0b6b3a7640000", "gas", RandomPrograms.GAS)));
        // A delegated account sends a transaction of its own.
        geth.mine(List.of(RandomPrograms.authorizations(Geth.SENDER, signed(DELEGATE, nonce + 2))));
        String payment = authority.pays(Geth.CHAIN_ID, Geth.SENDER, nonce + 3);
        await("the pool to see the last block")
                .ignoreExceptions()
                .until(() -> geth.call("eth_sendRawTransaction", payment).isTextual());
        await("the payment").until(() -> nonce(geth) == nonce + 4);
        // Its storage outlives both SELFDESTRUCT and the delegation.
        long written = geth.mine(List.of(HardTransactions.call(account)));
        geth.mine(List.of(RandomPrograms.authorizations(account, signed(NO_DELEGATE, nonce + 4))));
        assertThat(slot(geth, account, "0x1")).isEqualTo(written);
        // Set and cleared by two transactions of one block. The pool limits an account's pending authorizations, so a
        // block without any lets it drop the last one first.
        geth.mine(List.of(HardTransactions.call(account)));
        geth.mine(List.of(
                RandomPrograms.authorizations(account, signed(DELEGATE, nonce + 5)),
                RandomPrograms.authorizations(account, signed(NO_DELEGATE, nonce + 6))));
        assertThat(nonce(geth)).as("all authorizations were valid").isEqualTo(nonce + 7);
    }

    private String signed(String target, long nonce) {
        return authority.delegates(Geth.CHAIN_ID, target, nonce);
    }

    private long nonce(Geth geth) {
        return Long.decode(geth.call("eth_getTransactionCount", authority.address(), "latest")
                .asText());
    }

    private static BigInteger slot(Geth geth, String address, String slot) {
        String word = geth.call("eth_getStorageAt", address, slot, "latest").asText();
        return new BigInteger(word.substring(2), 16);
    }
}
