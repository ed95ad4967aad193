package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class NodeUrlConverterTest {
    @ParameterizedTest
    @CsvSource({"--relay, 8545", "--upstream, 8545", "--headers, 8545", "--consensus, 5052"})
    void aUrlWithoutItsSchemeIsRefusedAndNotQuoted(String flag, int port) {
        assertThatThrownBy(() -> new CommandLine(new GatewayCommand()).parseArgs(flag, "127.0.0.1:8545/secret"))
                .hasMessageContainingAll(flag, "must be a URL such as http://127.0.0.1:" + port)
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> new CommandLine(new GatewayCommand()).parseArgs(flag, "URL"))
                .hasMessageContainingAll(flag, "must be a URL");
    }
}
