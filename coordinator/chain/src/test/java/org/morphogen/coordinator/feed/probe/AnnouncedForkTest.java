package org.morphogen.coordinator.feed.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnnouncedForkTest {
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_SINGLE_QUOTES).build();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "more blobs       | 15 |                                                                           | true",
                "Amsterdam        | 9  | ,'BUILDER_DEPOSIT_CONTRACT_ADDRESS':'','BUILDER_EXIT_CONTRACT_ADDRESS':'' | true",
                "nothing visible  | 9  |                                                                           | false",
                "another contract | 15 | ,'NEW_ADDRESS':''                                                         | false"
            })
    void isKnownByWhatItAdds(String what, int blobs, String added, boolean known) throws IOException {
        String fork =
                "{'activationTime':%d,'blobSchedule':{'max':%d},'precompiles':{'P256VERIFY':''},'systemContracts':{'BEACON_ROOTS_ADDRESS':''%s}}";
        JsonNode config = JSON.readTree("{'current':%s,'next':%s}"
                .formatted(fork.formatted(0, 9, ""), fork.formatted(77, blobs, Objects.toString(added, ""))));

        assertThat(AnnouncedFork.of(config)).as(what).contains(new AnnouncedFork(Instant.ofEpochSecond(77), known));
    }

    @Test
    void noneIsAnnounced() throws IOException {
        assertThat(AnnouncedFork.of(JSON.readTree("{'current':{},'next':null}")))
                .isEmpty();
    }
}
