package org.morphogen.party.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.transport.Endpoint;

class PartyOptionsTest {
    @Test
    void theServiceAndComposeHaveValidOptionsAndAcceptNoTerms() throws IOException {
        String[] compose = new YAMLMapper()
                .readTree(Path.of("../compose-party.yaml").toFile())
                .at("/services/party/command")
                .valueStream()
                .skip(1)
                .map(JsonNode::asText)
                .toArray(String[]::new);

        for (PartyOptions options :
                List.of(CommandLines.options(compose), CommandLines.options("@../src/release/examples/party.args"))) {
            assertThat(options.name().endpoint()).isEqualTo(new Endpoint("pir.a.example", 443));
            assertThat(options.acme(new PartyFolder(options.folder())).acceptsTerms())
                    .isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, '', --join=pir.a.example, cannot join",
        "true, '', --state=x, --state cannot be used",
        "false, '', --ethereum-node=http://geth:8545, trial without a chain",
        "false, 1, --state=x, needs its --ethereum-node"
    })
    void aFolderKeepsItsKindOfParty(boolean joined, String chain, String option, String cause) {
        assertThatThrownBy(() ->
                        CommandLines.options(option).requireSameKind(new PartyRecord(0, joined, chain, 0, 0, true)))
                .hasMessageContaining(cause);
    }

    @Test
    void aMemberTakesOverTheOptionsThatItDoesNotGive() {
        PartyOptions first = CommandLines.options(
                "--ethereum-node=http://geth:8545",
                "--other=pir.b.example",
                "--no-rejoin",
                "--notify=https://ntfy.example/topic",
                "--set=node.zone=one",
                "--set=coordinator.healAfter=1h",
                "--set=coordinator.keepBlocks=9d");
        PartyOptions second = CommandLines.options("--member-of=127.0.0.1:7500", "--set=coordinator.healAfter=2h");

        second.inherit(first.shared());

        assertThat(second.settings()).containsExactly("coordinator.healAfter=2h", "coordinator.keepBlocks=9d");
        assertThat(second.shared().toBuilder().clearSettings().build())
                .isEqualTo(first.shared().toBuilder().clearSettings().build());
    }
}
