package org.morphogen.party.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.transport.Endpoint;

class RoutesTest {
    @ParameterizedTest
    @CsvSource({"/livez, false, 200, alive", "/readyz, true, 200, ready", "/readyz?1, false, 503, not ready"})
    void healthIsOneWord(String path, boolean ready, int code, String word) {
        IngressSettings.Upstream none =
                new IngressSettings.Upstream(Endpoint.parse("127.0.0.1:1"), Endpoint.parse("127.0.0.1:1"));
        Page page = new Routes(none, none, () -> "", () -> ready).page("GET", path);
        assertThat(page.status().code()).isEqualTo(code);
        assertThat(page.text()).isEqualTo("{\"status\":\"" + word + "\"}\n");
    }
}
