package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProxyHeaderTest {
    private static final String CIRCUIT = "fc00:dead:beef:4dad::1:0";

    @ParameterizedTest
    @ValueSource(strings = {"0 7400", "65535 0", "0 0", "60000 60000"})
    void anyPortIsTakenWhereverTheHeaderIsSplit(String ports) {
        String line = "PROXY TCP6 " + CIRCUIT + " ::1 " + ports + "\r\n";
        for (int cut = 1; cut < line.length(); cut++) {
            ProxyHeader header = new ProxyHeader();
            assertThat(header.add(bytes(line.substring(0, cut)))).isEmpty();
            ProxyHeader.Read read =
                    header.add(bytes(line.substring(cut) + "0 0")).orElseThrow();

            assertThat(read.client()).contains(InetAddress.ofLiteral(CIRCUIT));
            assertThat(read.rest()).isEqualTo(bytes("0 0"));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
