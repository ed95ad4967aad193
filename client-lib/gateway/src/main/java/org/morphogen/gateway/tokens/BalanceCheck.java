package org.morphogen.gateway.tokens;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.tokens.Token;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.ethereum.EthereumNodeClient;
import org.morphogen.hash.Bytes32;

/**
 * Compares balances that were read from a token's storage with what its contract says. The contract runs where the caller
 * chooses; a gateway runs it without telling anybody.
 */
public final class BalanceCheck {
    private static final int WORD_DIGITS = 2 * Bytes32.LENGTH;
    private static final int ADDRESS_DIGITS = 40;

    private final EthereumNodeClient node;
    private final Bytes32 block;

    /** Prepares comparisons at one block. */
    public BalanceCheck(EthereumNodeClient node, Bytes32 block) {
        this.node = node;
        this.block = block;
    }

    /**
     * Lets the contracts say the balances of all these holders, for each token in the order of the holders. Asks for all of them,
     * whatever the first answers are, so that nobody sees what was found. A balance that a contract does not say is empty.
     */
    public List<List<Optional<BigInteger>>> said(List<Token> tokens, List<Address> holders) {
        return tokens.stream()
                .map(token ->
                        holders.stream().map(holder -> said(token, holder)).toList())
                .toList();
    }

    /** Fails if the contracts said other balances than these, which were read from storage, or said none. */
    public static void requireEqual(List<List<Optional<BigInteger>>> said, List<List<BigInteger>> read) {
        if (said.stream().flatMap(List::stream).anyMatch(Optional::isEmpty)) {
            throw FailureReason.UNAVAILABLE.because("--check: the contract of a token could not be run there. Name a"
                    + " gateway, and look at its page.");
        }
        if (!said.stream()
                .map(balances -> balances.stream().flatMap(Optional::stream).toList())
                .toList()
                .equals(read)) {
            throw FailureReason.REQUEST_INVALID.because(
                    "--check: a token's contract says other balances than its storage"
                            + " has at the place that is known for it. 'morphogen tokens find' looks for the right place.");
        }
    }

    private Optional<BigInteger> said(Token token, Address holder) {
        try {
            String word = node.call(
                            "eth_call",
                            BalanceSearch.balanceOf(hex(token.contract()), hex(holder)),
                            Map.of("blockHash", block.toString()))
                    .asText();
            boolean isBalance = word.length() == 2 + WORD_DIGITS;
            return isBalance ? Optional.of(new BigInteger(word.substring(2), 16)) : Optional.empty();
        } catch (MorphogenException e) {
            // What the gateway says may name the token, so it is not passed on.
            return Optional.empty();
        }
    }

    private static String hex(Address address) {
        return "0x" + address.secretWord().hex().substring(WORD_DIGITS - ADDRESS_DIGITS);
    }
}
