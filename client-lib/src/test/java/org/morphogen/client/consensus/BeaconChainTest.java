package org.morphogen.client.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BeaconChainTest {
    @TempDir
    private Path folder;

    /** The times are those of Amsterdam in geth 1.17.12. */
    @ParameterizedTest
    @CsvSource({"1,1800974423", "11155111,1791294816", "560048,1797361944"})
    void gloasBeginsWithAmsterdam(long chainId, long amsterdam) throws SyncException {
        BeaconChain chain = BeaconChain.of(chainId);

        assertThat(chain.forkAt(chain.slotAt(Instant.ofEpochSecond(amsterdam - 1))))
                .isEqualTo(Fork.FULU);
        assertThat(chain.forkAt(chain.slotAt(Instant.ofEpochSecond(amsterdam)))).isEqualTo(Fork.GLOAS);
    }

    @Test
    void aNameKeepsItsLetters() throws IOException {
        assertThat(load("CONFIG_NAME: \"Görli\\n\"").name()).isEqualTo("Görli");
    }

    @Test
    void anotherChainNeedsAConfig() {
        assertThatThrownBy(() -> BeaconChain.of(5)).hasMessageContainingAll("chain 5", "--consensus-config");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GLOAS_FORK_EPOCH: 505601\nGLOAS_FORK_VERSION: 0x07000000",
                "\uFEFF# later\r\n---\r\nGLOAS_FORK_EPOCH: '505601' # a day\r\nBLOB_SCHEDULE:\r\n  - EPOCH: 1\r\n",
                "{\n\t\"GLOAS_FORK_EPOCH\": 505601,\n\t\"HEZE_FORK_EPOCH\": \"18446744073709551615\"\n}"
            })
    void aFileCorrectsABuiltInChain(String text) throws Exception {
        BeaconChain chain = load(text);

        assertThat(chain.forkAt(505_601 * 32 - 1)).isEqualTo(Fork.FULU);
        assertThat(chain.domainAt(505_601 * 32)).isEqualTo(BeaconChain.of(1).domainAt(505_600 * 32));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gloas_fork_epoch: 1 | it has no config.yaml key",
                "GLOAS_FORK_EPOCH=505601 | no lines of the form KEY: VALUE",
                "GLOAS_FORK_EPOCH: 505,601 | GLOAS_FORK_EPOCH must be a whole number",
                "GLOAS_FORK_EPOCH: 5 | GLOAS_FORK_EPOCH needs all earlier forks",
                "GLOAS_FORK_VERSION: 7 | GLOAS_FORK_VERSION must be 0x and 8 hex digits",
                "GLOAS_FORK_EPOCH: 505601;GLOAS_FORK_EPOCH: 505602 | Duplicate field 'GLOAS_FORK_EPOCH'",
                "GENESIS_VALIDATORS_ROOT: 0x1111111111111111111111111111111111111111111111111111111111111111 |"
                        + " and GENESIS_TIME. Copy them"
            })
    void aMistakeIsNamed(String lines, String message) {
        assertThatThrownBy(() -> load(lines.replace(';', '\n'))).hasMessageContainingAll("config.yaml", message);
    }

    private BeaconChain load(String text) throws IOException {
        return BeaconChain.load(1, Files.writeString(folder.resolve("config.yaml"), text, StandardCharsets.UTF_8));
    }
}
