package org.morphogen.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocksProxyTest {
    @ParameterizedTest
    @CsvSource({
        "socks5h://127.0.0.1:9050, 127.0.0.1",
        "' SOCKS5H://localhost:9050/ ', 127.0.0.1",
        "socks5h://[::1]:9050, 0:0:0:0:0:0:0:1",
        "socks5h://10.152.152.10:9050, 10.152.152.10",
        "socks5h://010.152.152.010:9050, 10.152.152.10"
    })
    void anAddressIsRead(String text, String host) {
        assertThat(SocksProxy.parse(text).address().getAddress().getHostAddress())
                .isEqualTo(host);
        assertThat(SocksProxy.parse(text).address().getPort()).isEqualTo(9050);
    }

    @ParameterizedTest
    @CsvSource({
        "socks5://127.0.0.1:9050, The h means",
        "127.0.0.1:9050, write socks5h://HOST:PORT",
        "socks5h://127.0.0.1, write socks5h://HOST:PORT",
        "socks5h://127.0.0.1:0, write socks5h://HOST:PORT",
        "socks5h://tor.example:9050, by its IP address",
        "socks5h://me:hush@127.0.0.1:9050, leave out user and password"
    })
    void aMistakeIsExplained(String text, String advice) {
        assertThatThrownBy(() -> SocksProxy.parse(text))
                .hasMessageContaining(advice)
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @CsvSource({"abc.onion:1", "node.ABC.Onion.:1", "127.0.0.1:1"})
    void plainTextMayGoWhereNobodyCanReadIt(String peer) {
        assertThatCode(() -> open("socks5h://127.0.0.1:1", peer)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "socks5h://127.0.0.1:1, party.example:1, needs TLS",
        "socks5h://127.0.0.1:1, abc.onion.example:1, needs TLS",
        "socks5h://192.0.2.1:1, abc.onion:1, needs TLS",
        "socks5h://192.0.2.1:1, 127.0.0.1:1, needs TLS",
        "'', abc.onion:1, only Tor reaches"
    })
    void elsewhereItIsRefused(String proxy, String peer, String why) {
        assertThatThrownBy(() -> open(proxy, peer)).hasMessageContaining(why);
    }

    /** A channel connects only when it is used. */
    private static void open(String proxy, String peer) {
        PartyDialer.isolated(
                        TrustSettings.NONE,
                        Optional.of(proxy).filter(text -> !text.isEmpty()).map(SocksProxy::parse))
                .channel(Endpoint.parse(peer), Runnable::run)
                .shutdownNow();
    }
}
