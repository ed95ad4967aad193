package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;

class ParametersTest {
    private static final String HASH = "0x" + "ab".repeat(32);

    @Test
    void readsAllFormsOfABlock() throws JsonProcessingException {
        BlockName hash = new BlockName.OfHash(Bytes32.parse(HASH));

        assertThat(parameters("[]").block(0)).isEqualTo(BlockName.Tag.LATEST);
        assertThat(parameters("['latest']").block(0)).isEqualTo(BlockName.Tag.LATEST);
        assertThat(parameters("['finalized']").block(0)).isEqualTo(BlockName.Tag.FINALIZED);
        assertThat(parameters("['earliest']").block(0)).isEqualTo(new BlockName.OfNumber(0));
        assertThat(parameters("['0x1f']").block(0)).isEqualTo(new BlockName.OfNumber(31));
        assertThat(parameters("['" + HASH + "']").block(0)).isEqualTo(hash);
        assertThat(parameters("[{'blockHash':'" + HASH + "'}]").block(0)).isEqualTo(hash);
        assertThat(parameters("[{'blockNumber':'0x1'}]").block(0)).isEqualTo(new BlockName.OfNumber(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'newest'", "'12'", "'0x'", "7", "{}", "[]", "'0x11112222333344445555'"})
    void refusesOtherBlocksWithoutRepeatingThem(String block) throws JsonProcessingException {
        Parameters parameters = parameters("[" + block + "]");

        assertThatThrownBy(() -> parameters.block(0))
                .isInstanceOfSatisfying(
                        RpcError.class,
                        e -> assertThat(e.text())
                                .isEqualTo("A block must be a hex number, a hash, 'latest', 'safe' or 'finalized'."));
    }

    @Test
    void slotsNeedNoLeadingZeros() throws JsonProcessingException {
        assertThat(parameters("[['0x0','0x1f']]").slots(0))
                .isEqualTo(List.of(Bytes32.ZERO, Bytes32.parse("0".repeat(62) + "1f")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'0x1234'", "7", "null", "{}"})
    void aWrongAddressIsNotRepeated(String address) throws JsonProcessingException {
        Parameters parameters = parameters("[" + address + "]");

        assertThatThrownBy(() -> parameters.address(0))
                .isInstanceOfSatisfying(
                        RpcError.class,
                        e -> assertThat(e.text()).isEqualTo("An address must be 0x and 40 hex digits."));
    }

    private static Parameters parameters(String json) throws JsonProcessingException {
        return new Parameters(new ObjectMapper().readTree(json.replace('\'', '"')));
    }
}
