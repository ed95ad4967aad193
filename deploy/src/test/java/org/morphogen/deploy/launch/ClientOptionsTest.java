package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.PartySettings;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.transport.Endpoint;
import picocli.CommandLine;

class ClientOptionsTest {
    @Test
    void flagsTakeNamesToo() {
        ClientSettings named = new ClientOptions().settings(List.of("pir.b.example", "127.0.0.1:7400"));
        ClientSettings numbered = CommandLine.populateCommand(
                        new ClientOptions(), "--party0=pir.b.example", "--party1=127.0.0.1:7400")
                .settings(List.of());

        assertThat(named.party0().tls().publicTrust()).isTrue();
        assertThat(numbered)
                .isEqualTo(ClientSettings.of(
                        named.party0(), PartySettings.onLoopback(List.of(new Endpoint("127.0.0.1", 7400)))));
    }

    /** Chain ids are compared once the numbers are settled, and party 0's is named first. */
    @ParameterizedTest
    @ValueSource(strings = {"probe PARTIES", "query PARTIES KEY", "query PARTIES --table=accounts KEY"})
    void namesLeaveTheNumbersOpenAndFlagsFixThem(String line) throws IOException {
        Server zero = party(0, 5);
        Server one = party(1, 7);
        try {
            String first = "127.0.0.1:" + one.getPort();
            String second = "127.0.0.1:" + zero.getPort();

            Launched named = run(line.replace("PARTIES", first + " " + second));
            Launched numbered = run(line.replace("PARTIES", "--party0=" + first + " --party1=" + second));

            assertThat(named.out() + named.err()).contains("chain ids, 5 and 7");
            assertThat(numbered.out() + numbered.err()).contains("The parties are swapped");
        } finally {
            zero.shutdownNow();
            one.shutdownNow();
        }
    }

    /** Nothing can connect to these onion services, since there is no proxy. */
    @ParameterizedTest
    @CsvSource({
        "gateway, Give two names",
        "gateway a.onion, Give two names",
        "gateway a.onion b.onion c.onion, Give two names",
        "gateway a.onion b.onion --config=client.yaml, exactly one method",
        "gateway a.onion --party1=b.onion, exactly one method",
        "gateway a.onion http://A.onion:80, both names point to a.onion",
        "probe --party0=a.onion, Give two names",
        "probe a.onion b.onion:x, is not a party's name",
        "probe a.onion b.onion, only Tor reaches",
        "query a.onion --code b.onion KEY, only Tor reaches",
        "query --party0=a.onion:1 --party1=b.onion:1 KEY, only Tor reaches",
        "query a.onion b.onion, at least one key",
        "query KEY, Two parties",
        "query a.onion KEY KEY, Two parties",
        "query a.onion KEY:1 KEY, Two parties"
    })
    void wrongNamesAreWrongUsageAndNoKeyIsTakenForOne(String line, String words) {
        Launched run = run(line);

        assertThat(run.err()).contains(words).doesNotContain("5a5a");
        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    }

    private static Launched run(String line) {
        return Launched.inJvm(line.replace("KEY", "0x" + "5a".repeat(20)).split(" ", -1));
    }

    private static Server party(int number, long chainId) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ClusterViewServiceGrpc.ClusterViewServiceImplBase() {
                    @Override
                    public void get(GetViewRequest request, StreamObserver<ClusterView> views) {
                        views.onNext(ClusterView.newBuilder()
                                .setParty(number)
                                .setChainId(chainId)
                                .build());
                        views.onCompleted();
                    }
                })
                .build()
                .start();
    }
}
