package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;
import org.morphogen.client.tokens.BalanceMapping;
import org.morphogen.client.tokens.BalanceMapping.Language;
import org.morphogen.client.tokens.Holdings;
import org.morphogen.client.tokens.Token;
import org.morphogen.hash.Bytes32;

/** Balances of tokens, as they are read from their contracts' storage. */
final class TokensTest {
    private static final Address CONTRACT = Address.parse("0x" + "11".repeat(20));
    private static final Address FROZEN = Address.parse("0x" + "aa".repeat(20));
    private static final Address STRANGER = Address.parse("0x" + "bb".repeat(20));

    @Test
    void aBalanceIsAsWideAsItsMappingSays() {
        Token flagged = new Token(CONTRACT, new BalanceMapping(9, Language.SOLIDITY, 255));
        Token whole = new Token(CONTRACT, new BalanceMapping(9, Language.SOLIDITY));
        BigInteger balance = BigInteger.valueOf(7);
        Bytes32 word = Bytes32.parse("%064x".formatted(balance.setBit(255)));
        FakeState state =
                FakeState.withContract(51, CONTRACT, Map.of(whole.balances().slotOf(FROZEN), word));

        try (TwoParties parties = TwoParties.start(state.snapshot(), new Layout(2, 1, 2))) {
            parties.both().forEach(party -> party.serve(state.chain()));
            try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
                assertThat(client.tokens(List.of(STRANGER, FROZEN), List.of(flagged, whole)))
                        .extracting(Holdings::tokens)
                        .containsExactly(
                                List.of(BigInteger.ZERO, BigInteger.ZERO), List.of(balance, balance.setBit(255)));
            }
        }
    }
}
