package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.gateway.http.WebOrigin;

/** Who may read the dashboard and post its forms. */
class DashboardAccessTest {
    private static final String ALLOWED = "http://localhost:3000";
    private static final String FORGET = "forget=0x" + "ab".repeat(32);

    private final Gateway gateway = start();
    private final HttpClient http = HttpClient.newHttpClient();
    private final String own = "http://127.0.0.1:" + gateway.port();

    private static Gateway start() {
        return FakeServices.start(
                (method, _) -> TextNode.valueOf(method),
                Optional.of("rpc"),
                Set.of(new WebOrigin(ALLOWED)),
                "backing off");
    }

    @AfterEach
    void close() {
        http.shutdownNow();
        gateway.close();
    }

    @Test
    void theRpcUrlLeadsNeitherToTheSecretUrlNorToItsButtons() throws Exception {
        String secret = gateway.dashboardUrl().getPath().substring("/rpc/dashboard/".length());
        assertThat(secret).matches("[0-9a-f]{32}");
        for (String path : List.of("", "/metrics", "/readyz", "/dashboard", "/dashboard/", "/dashboard/rpc")) {
            URI url = URI.create(gateway.url() + path);
            HttpResponse<String> page = get(url, "Accept", "*/*");
            assertThat(page.body() + page.headers().map()).doesNotContain(secret);
            assertThat(post(url, own, FORGET).statusCode()).isEqualTo(403);
            assertThat(post(url, own, "").statusCode()).isEqualTo(403);
        }
        assertThat(post(gateway.dashboardUrl(), own, FORGET).body()).contains("no longer pending");
        try (Gateway next = start()) {
            assertThat(get(next.url().resolve(gateway.dashboardUrl().getPath()), "Accept", "*/*")
                            .body())
                    .contains("changes with each start");
        }
    }

    @Test
    void theWalletsUseIsShownOnlyWithASecret() throws Exception {
        try (Gateway open = FakeServices.start((method, _) -> TextNode.valueOf(method), Optional.empty())) {
            for (String path : List.of("/metrics", "/dashboard/metrics", "/dashboard/" + "0".repeat(32) + "/metrics")) {
                HttpResponse<String> refusal = get(open.url().resolve(path), "Accept", "*/*");
                assertThat(refusal.statusCode()).isEqualTo(403);
                assertThat(refusal.body()).contains("dashboard URL", "--secret-url");
            }
            assertThat(get(open.url(), "Accept", "*/*").body()).doesNotContain("No call yet", " down, ");
            assertThat(get(open.dashboardUrl(), "Accept", "*/*").body()).contains("No call yet", " down, ");
        }
    }

    @Test
    void aProbeWithoutTheSecretLearnsNoReason() throws Exception {
        HttpResponse<String> bare = get(URI.create(own + "/readyz"), "Accept", "*/*");

        assertThat(bare.statusCode()).isEqualTo(503);
        assertThat(bare.body()).contains("add /readyz to the RPC URL").doesNotContain("backing off");
        assertThat(get(URI.create(gateway.url() + "/readyz"), "Accept", "*/*").body())
                .contains("backing off");
    }

    @ParameterizedTest
    @ValueSource(strings = {ALLOWED, "https://page.example", "chrome-extension://wallet", "null"})
    void noOtherOriginReadsOrPosts(String origin) throws Exception {
        for (URI url : List.of(gateway.url(), gateway.dashboardUrl())) {
            assertThat(get(url, "Origin", origin).statusCode()).isEqualTo(403);
            for (String form : List.of("", FORGET, "address=0x" + "a1".repeat(20))) {
                assertThat(post(url, origin, form).statusCode()).isIn(403, 415);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"none, empty, 403", "same-site, iframe, 403", "none, document, 200", "same-origin, empty, 200"})
    void withoutAnOriginOnlyATabAndItsOwnScriptRead(String site, String destination, int status) throws Exception {
        assertThat(get(gateway.url(), "Sec-Fetch-Site", site, "Sec-Fetch-Dest", destination)
                        .statusCode())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"address=%zz, malformed", "other=1, no such form", "address=, 40 hex digits", "forget=1, 64 hex digits"
    })
    void aBadFormIsExplainedAndChangesNothing(String form, String words) throws Exception {
        assertThat(post(gateway.dashboardUrl(), own, form).body()).contains(words);
        assertThat(get(gateway.dashboardUrl(), "Accept", "*/*").body()).contains("Resume now", "No call yet");
    }

    private HttpResponse<String> get(URI url, String... headers) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(url).headers(headers).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> post(URI url, String origin, String form) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(url)
                .headers("Origin", origin, "Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
