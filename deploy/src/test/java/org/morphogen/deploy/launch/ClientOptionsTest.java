package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.PartySettings;
import org.morphogen.coordinator.cli.ExitCode;
import org.morphogen.transport.Endpoint;
import picocli.CommandLine;

class ClientOptionsTest {
    @Test
    void namesLeaveTheNumbersOpenAndFlagsFixThem() {
        ClientSettings named = new ClientOptions().settings(List.of("pir.b.example", "127.0.0.1:7400"));
        ClientSettings numbered = CommandLine.populateCommand(
                        new ClientOptions(), "--party0=pir.b.example", "--party1=127.0.0.1:7400")
                .settings(List.of());

        assertThat(named.anyOrder()).isTrue();
        assertThat(named.party0().tls().publicTrust()).isTrue();
        assertThat(numbered)
                .isEqualTo(ClientSettings.of(
                        named.party0(), PartySettings.onLoopback(List.of(new Endpoint("127.0.0.1", 7400)))));
    }

    /** Nothing can connect to these onion services, since there is no proxy. */
    @ParameterizedTest
    @CsvSource({
        "gateway, Give two names",
        "gateway a.onion, Give two names",
        "gateway a.onion b.onion c.onion, Give two names",
        "gateway a.onion b.onion --config=client.yaml, in one way",
        "gateway a.onion --party1=b.onion, in one way",
        "gateway a.onion http://A.onion:80, both names lead to a.onion",
        "probe --party0=a.onion, Give two names",
        "probe a.onion b.onion:x, is not a party's name",
        "probe a.onion b.onion, only Tor reaches",
        "query a.onion --code b.onion KEY, only Tor reaches",
        "query --party0=a.onion:1 --party1=b.onion:1 KEY, only Tor reaches",
        "query a.onion b.onion, at least one key",
        "query KEY, Two parties",
        "query a.onion KEY KEY, Two parties",
        "query a.onion KEY:1 KEY, Two parties"
    })
    void wrongNamesAreWrongUsageAndNoKeyIsTakenForOne(String line, String words) {
        Launched run = Launched.inJvm(line.replace("KEY", "0x" + "5a".repeat(20)).split(" ", -1));

        assertThat(run.err()).contains(words).doesNotContain("5a5a");
        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    }
}
