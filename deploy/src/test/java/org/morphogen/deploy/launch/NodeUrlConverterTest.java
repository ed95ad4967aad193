package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class NodeUrlConverterTest {
    @ParameterizedTest
    @ValueSource(strings = {"--relay", "--upstream", "--headers", "--consensus"})
    void aUrlWithoutItsSchemeIsRefusedAndNotQuoted(String flag) {
        assertThatThrownBy(() -> new CommandLine(new GatewayCommand()).parseArgs(flag, "127.0.0.1:8545/secret"))
                .hasMessageContainingAll(flag, "must be a URL such as http://")
                .hasMessageNotContaining("secret");
    }
}
