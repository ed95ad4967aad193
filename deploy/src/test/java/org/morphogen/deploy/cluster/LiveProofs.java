package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.morphogen.client.BlockLookups;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.hash.Bytes32;

/** Compares the proofs that a client gets with those of a live node, node for node, and counts them. */
final class LiveProofs {
    /** Maximum number of a block's accounts to compare, since anvil hashes its whole state for each proof. */
    private static final int SAMPLED = 6;

    private static final int UNUSED = 2;

    private final Random random;
    private int presentAccounts;
    private int absentAccounts;
    private int presentSlots;
    private int absentSlots;

    LiveProofs(Random random) {
        this.random = random;
    }

    /** Compares the proofs of some of these accounts, and of addresses that nobody has ever used. */
    void compareAccounts(BlockLookups state, NodeAccounts node, Collection<String> accounts) {
        List<String> shuffled = new ArrayList<>(accounts);
        Collections.shuffle(shuffled, random);
        List<String> asked = new ArrayList<>(shuffled.subList(0, Math.min(SAMPLED, shuffled.size())));
        for (int i = 0; i < UNUSED; i++) {
            asked.add(LiveTraffic.randomAddress(random));
        }
        List<ProvenAccount> found = state.accounts(asked.stream()
                .map(address -> new AccountSlots(Address.parse(address), List.of()))
                .toList());
        for (int i = 0; i < asked.size(); i++) {
            compare(found.get(i), node, asked.get(i), List.of());
        }
        assertThat(found.subList(asked.size() - UNUSED, asked.size())).noneMatch(ProvenAccount::exists);
    }

    /** Compares a contract's slots and all their proofs. */
    void compareSlots(BlockLookups state, NodeAccounts node, String contract, List<Bytes32> slots) {
        compare(state.storage(Address.parse(contract), slots), node, contract, slots);
    }

    private void compare(ProvenAccount found, NodeAccounts node, String address, List<Bytes32> slots) {
        assertThat(found.balance())
                .as("balance of %s at block %d", address, node.block())
                .isEqualTo(node.account(address).balance());
        for (ProvenSlot slot : found.slots()) {
            assertThat(slot.value())
                    .as("%s of %s at block %d", slot.slot(), address, node.block())
                    .isEqualTo(node.slot(address, slot.slot()));
        }
        List<List<String>> proofs = new ArrayList<>(List.of(hex(found.proof())));
        found.slots().forEach(slot -> proofs.add(hex(slot.proof())));
        assertThat(proofs).as("proofs of %s at block %d", address, node.block()).isEqualTo(node.proofs(address, slots));
        count(found);
    }

    private void count(ProvenAccount found) {
        presentAccounts += found.exists() ? 1 : 0;
        absentAccounts += found.exists() ? 0 : 1;
        for (ProvenSlot slot : found.slots()) {
            boolean absent = slot.value().equals(Bytes32.ZERO);
            presentSlots += absent ? 0 : 1;
            absentSlots += absent ? 1 : 0;
        }
    }

    private static List<String> hex(List<byte[]> nodes) {
        return nodes.stream().map(node -> "0x" + HexFormat.of().formatHex(node)).toList();
    }

    /** Checks that proofs of present and absent accounts and slots were all among those compared. */
    void requireAllKinds() {
        assertThat(List.of(presentAccounts, absentAccounts, presentSlots, absentSlots))
                .as(report())
                .doesNotContain(0);
    }

    String report() {
        return "proofs equal to the node's: %d present and %d absent accounts, %d present and %d absent slots"
                .formatted(presentAccounts, absentAccounts, presentSlots, absentSlots);
    }
}
