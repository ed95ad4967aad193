package org.morphogen.client.tokens;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.tokens.BalanceMapping.Language;

/** The expected slots are what Foundry's {@code cast index} and {@code cast keccak} print. */
class BalanceMappingTest {
    private static final Address HOLDER = Address.parse("0x5abfec25f74cd88437631a7731906932776356f9");

    @Test
    void findsSlotsAsContractsDo() {
        assertThat(new BalanceMapping(9, Language.SOLIDITY).slotOf(HOLDER))
                .hasToString("0x4e9dfae139b96c6e6e58cb578b08cba2c1048d71f7aabec1a1374b79ed23665d");
        assertThat(new BalanceMapping(3, Language.VYPER).slotOf(HOLDER))
                .hasToString("0x8fd757c310a36cf67630e64675758f80f8b3bca498cb642a9a98b2254e76eae0");
    }

    @Test
    void refusesAWidthThatNoWordHas() {
        assertThatIllegalArgumentException().isThrownBy(() -> new BalanceMapping(9, Language.SOLIDITY, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new BalanceMapping(9, Language.SOLIDITY, 257));
    }
}
