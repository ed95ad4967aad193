package org.morphogen.client.tokens;

import java.math.BigInteger;
import java.util.List;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;

/** A token, by its contract; one behind a proxy, by the proxy. Which tokens somebody has is secret. */
public record Token(Address contract, BalanceMapping balances) {
    /** Returns what to look up for the balances of these holders: a slot for each, in their order. */
    public AccountSlots balancesOf(List<Address> holders) {
        return new AccountSlots(contract, holders.stream().map(balances::slotOf).toList());
    }

    /** Returns the balances in the answer to {@link #balancesOf}, in the order of the holders. */
    public List<BigInteger> balancesIn(ProvenAccount answer) {
        return answer.slots().stream()
                .map(slot -> balances.balanceIn(slot.value()))
                .toList();
    }

    /** Omits the contract, since it is what is looked up. */
    @Override
    public String toString() {
        return "Token[hidden]";
    }
}
