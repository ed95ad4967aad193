package org.morphogen.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EthereumNodeUrlTest {
    @ParameterizedTest
    @ValueSource(strings = {"#", "/", "?"})
    void aPasswordThatWouldBeTakenForTheHostIsRefusedUnnamed(String special) {
        assertThatThrownBy(
                        () -> EthereumNodeUrl.of(URI.create("http://alice:top@secret" + special + "pw@127.0.0.1:8545")))
                .hasMessageContaining("%40")
                .hasMessageNotContaining("secret");
    }

    @Test
    void anEncodedPasswordIsSent() {
        EthereumNodeUrl url = EthereumNodeUrl.of(URI.create("http://a:%40%23@127.0.0.1:8545"));

        assertThat(url.authorization())
                .contains("Basic " + Base64.getEncoder().encodeToString("a:@#".getBytes(StandardCharsets.UTF_8)));
        assertThat(url).hasToString("http://127.0.0.1:8545");
    }
}
