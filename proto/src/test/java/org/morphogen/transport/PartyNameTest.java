package org.morphogen.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The TypeScript client is held to the same vectors. */
class PartyNameTest {
    @Test
    void aNameTellsEndpointAndTrustAndIsPrintedShortest() throws IOException {
        assertThat(vectors("valid")).isNotEmpty().allSatisfy(vector -> {
            PartyName name = PartyName.parse(vector.path("name").asText());

            assertThat((name.trust().publicTrust() ? "https://" : "http://") + name.endpoint())
                    .isEqualTo(vector.path("url").asText());
            assertThat(name).hasToString(vector.path("shortest").asText());
            assertThat(PartyName.parse(name.toString())).isEqualTo(name);
        });
    }

    @Test
    void anythingElseIsRefusedWithoutItsSecrets() throws IOException {
        assertThat(vectors("invalid"))
                .isNotEmpty()
                .allSatisfy(text -> assertThatThrownBy(() -> PartyName.parse(text.asText()))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("https://")
                        .hasMessageNotContaining("secret"));
    }

    private static JsonNode vectors(String kind) throws IOException {
        return new ObjectMapper()
                .readTree(Path.of("src/test/resources/vectors/party-names.json").toFile())
                .path(kind);
    }

    @Test
    void anAddressMayHaveLeadingZeros() {
        assertThat(PartyName.parse("192.000.002.010").endpoint()).isEqualTo(new Endpoint("192.000.002.010", 443));
    }

    @Test
    void aListNamesSeveralHostsOfOneParty() throws IOException {
        assertThat(vectors("lists")).isNotEmpty().allSatisfy(vector -> {
            PartyName name = PartyName.parse(vector.path("name").asText());
            assertThat(name.endpoints())
                    .map(host -> (name.tls() ? "https://" : "http://") + host)
                    .isEqualTo(vector.path("urls")
                            .valueStream()
                            .map(JsonNode::asText)
                            .toList());
            assertThat(PartyName.parse(name.toString())).isEqualTo(name);
        });
    }
}
