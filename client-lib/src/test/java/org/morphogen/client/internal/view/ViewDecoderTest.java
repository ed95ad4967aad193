package org.morphogen.client.internal.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.ClusterView;

class ViewDecoderTest {
    private static PartyView decode(JsonNode message, List<GenerationView> previous) throws IOException {
        return ViewDecoder.decode(1, ClusterView.parseFrom(message.binaryValue()), previous);
    }

    @Test
    void differencesGiveTheWholeViewsAndKeepOnlyWhatWasSent() throws IOException {
        JsonNode vectors =
                new ObjectMapper().readTree(new File("../proto/src/test/resources/vectors/view-differences.json"));
        List<GenerationView> previous = List.of();
        for (JsonNode step : vectors.required("stream")) {
            PartyView view = decode(step.path("message"), previous);

            assertThat(view).as(step.path("name").asText()).isEqualTo(decode(step.path("whole"), List.of()));
            previous = view.serving().isPresent() ? view.answered() : List.of();
        }
        List<GenerationView> last = previous;
        for (JsonNode invalid : vectors.required("invalid")) {
            assertThatThrownBy(() -> decode(invalid.path("message"), last))
                    .hasMessageContainingAll("Party 1", "keeps epochs that were not sent");
        }
    }
}
