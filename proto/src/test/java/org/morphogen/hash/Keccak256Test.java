package org.morphogen.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class Keccak256Test {
    @Test
    void givesTheHashesThatEthereumIsKnownBy() {
        assertThat(Keccak256.of(new byte[0]).hex())
                .as("no code")
                .isEqualTo("c5d2460186f7233c927e7db2dcc703c0e500b653ca82273b7bfad8045d85a470");
        assertThat(Keccak256.of(new byte[] {(byte) 0x80}).hex())
                .as("the root of a trie without leaves")
                .isEqualTo("56e81f171bcc55a6ff8345e692c0f86e5b48e01b996cadc001622fb5e363b421");
        assertThat(Keccak256.of(new byte[32]).hex())
                .as("slot 0")
                .isEqualTo("290decd9548b62a8d60345a988386fc84ba6bc95484008f6362f93160ef3e563");
        assertThat(Keccak256.of("transfer(address,uint256)".getBytes(StandardCharsets.US_ASCII))
                        .hex())
                .as("a method of a contract")
                .startsWith("a9059cbb");
    }

    @Test
    void agreesWithAnotherImplementationAtAllLengths() {
        byte[] data = new byte[700];
        new Random(20261217).nextBytes(data);
        Keccak256 keccak = new Keccak256();
        byte[] hash = new byte[40];
        for (int length = 0; length < 600; length++) {
            int offset = length % 100;
            keccak.hash(data, offset, length, hash, 5);
            assertThat(HexFormat.of().formatHex(hash, 5, 37))
                    .as("%d bytes from %d on", length, offset)
                    .isEqualTo(reference(data, offset, length));
        }
        assertThat(Arrays.copyOf(hash, 5)).containsOnly(0);
        assertThat(Arrays.copyOfRange(hash, 37, 40)).containsOnly(0);
    }

    @Test
    @Tag("slow")
    void manyAtATimeAreTheSame() {
        byte[] memory = new byte[1600 + 32 * 3 * ManyKeccak256.AT_A_TIME];
        Random random = new Random(20261224);
        random.nextBytes(memory);
        ManyKeccak256 many = new ManyKeccak256();
        for (int round = 0; round < 500; round++) {
            int count = 1 + round % (3 * ManyKeccak256.AT_A_TIME);
            int[] parts = new int[2 * count];
            int[] hashes = new int[count];
            String[] expected = new String[count];
            for (int i = 0; i < count; i++) {
                int length = (round * 7 + i * 131) % 560;
                parts[2 * i] = random.nextInt(1000);
                parts[2 * i + 1] = parts[2 * i] + length;
                hashes[i] = 1600 + 32 * i;
                expected[i] = reference(memory, parts[2 * i], length);
            }

            many.hash(memory, parts, hashes, count);

            for (int i = 0; i < count; i++) {
                assertThat(HexFormat.of().formatHex(memory, hashes[i], hashes[i] + 32))
                        .as("round %d, bytes %d to %d", round, parts[2 * i], parts[2 * i + 1])
                        .isEqualTo(expected[i]);
            }
        }
    }

    private static String reference(byte[] data, int offset, int length) {
        KeccakDigest digest = new KeccakDigest(256);
        digest.update(data, offset, length);
        byte[] hash = new byte[32];
        digest.doFinal(hash, 0);
        return HexFormat.of().formatHex(hash);
    }
}
