package org.morphogen.party.member;

import com.google.common.hash.Hashing;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.morphogen.protocol.v1.Member;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;
import org.morphogen.transport.TrustedCas;

/**
 * The page on a member's public port that tells its private address, so that members find each other after all of them have
 * moved. Its path follows from the member's CA, which only the party has seen.
 */
public record AddressPage(String path, String text) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_BYTES = 300;

    public static AddressPage of(Member machine) {
        return new AddressPage(
                "/member/"
                        + Hashing.hmacSha256(machine.getCa().toByteArray())
                                .hashString("address", StandardCharsets.US_ASCII),
                new Endpoint(machine.getHost(), machine.getFirstPort()).toString());
    }

    /**
     * Returns a member's entry with the address that its page states. That is only a hint: a greeting there proves it.
     *
     * @param trusted the CAs of the members' public certificates, unless Java trusts them
     */
    static Optional<Member> fetch(Member machine, Optional<Path> trusted) throws InterruptedException {
        PartyName name = PartyName.parse(machine.getName());
        URI url = URI.create((name.tls() ? "https://" : "http://")
                + name.endpoint()
                + of(machine).path());
        HttpClient client = client(trusted);
        try {
            HttpResponse<String> page = client.sendAsync(
                            HttpRequest.newBuilder(url).build(),
                            HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), MAX_BYTES))
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return Optional.of(page)
                    .filter(found -> found.statusCode() == HttpURLConnection.HTTP_OK)
                    .map(found -> Endpoint.parse(found.body().strip()))
                    .filter(at -> at.port() <= EnrolmentEndpoint.MAX_FIRST_PORT)
                    .map(at -> machine.toBuilder()
                            .setHost(at.host())
                            .setFirstPort(at.port())
                            .build());
        } catch (ExecutionException | TimeoutException | IllegalArgumentException _) {
            return Optional.empty();
        } finally {
            client.shutdownNow();
        }
    }

    private static HttpClient client(Optional<Path> trusted) {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {new TrustedCas("probe.tls.trusted", trusted)}, null);
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(tls)
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java lacks TLS", e);
        }
    }
}
