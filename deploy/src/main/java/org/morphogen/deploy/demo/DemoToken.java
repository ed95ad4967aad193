package org.morphogen.deploy.demo;

import org.morphogen.deploy.ethereum.TokenContract;
import org.morphogen.hash.Bytes32;

/**
 * A token contract on the demo's chain, and somebody who receives tokens in nearly every block.
 *
 * @param contract address of the contract
 * @param holder address of the receiver
 * @param decimals the contract counts a token as 10 to this power
 */
record DemoToken(String contract, String holder, int decimals) {
    /** Returns the contract's storage slot with the number of the holder's tokens. */
    Bytes32 slot() {
        return TokenContract.balanceSlot(holder);
    }
}
