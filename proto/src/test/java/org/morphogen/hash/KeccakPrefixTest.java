package org.morphogen.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeccakPrefixTest {
    @Test
    void aMessageMayBeCutAnywhere() {
        byte[] message = new byte[3 * Keccak256.RATE_BYTES];
        new Random(1).nextBytes(message);

        for (int cut = 0; cut <= message.length; cut++) {
            byte[] start = Arrays.copyOf(message, cut);
            KeccakPrefix prefix = KeccakPrefix.EMPTY.append(start);
            KeccakPrefix whole = prefix.append(Arrays.copyOfRange(message, cut, message.length));

            assertThat(whole.hash()).isEqualTo(Keccak256.of(message));
            assertThat(prefix.hash()).isEqualTo(Keccak256.of(start));
        }
    }
}
