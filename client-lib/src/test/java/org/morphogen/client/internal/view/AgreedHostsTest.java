package org.morphogen.client.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.transport.Endpoint;

class AgreedHostsTest {
    @Test
    void listsAndKeysAreThoseOfTheVectors() throws IOException {
        JsonNode vectors =
                new ObjectMapper().readTree(new File("../proto/src/test/resources/vectors/wallet-hosts.json"));
        for (JsonNode one : vectors.required("agreements")) {
            assertThat(AgreedHosts.of(hosts(one, "own"), hosts(one, "byOther"))).isEqualTo(hosts(one, "stored"));
        }
        for (JsonNode one : vectors.required("keys")) {
            assertThat(AgreedHosts.key(hosts(one, "party"), hosts(one, "other")))
                    .isEqualTo(one.required("key").asText());
        }
    }

    private static List<Endpoint> hosts(JsonNode vector, String member) {
        return vector.required(member)
                .valueStream()
                .map(host -> Endpoint.parse(host.asText()))
                .toList();
    }
}
