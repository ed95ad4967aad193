package org.morphogen.party.notify;

import com.google.common.base.Preconditions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.settings.TextFile;
import org.morphogen.transport.http.EthereumNodeUrl;

/** Posts JSON to the URL of {@code --notify}. All of that URL is a secret, so no message quotes it or what its server says. */
public final class Webhook implements Notifier.Receiver {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String text;
    private final EthereumNodeUrl url;

    /** Fails with SETTINGS_INVALID, in the name of this option. */
    public Webhook(String option, String text) {
        this.text = text;
        try {
            this.url = EthereumNodeUrl.of(URI.create(text.replaceAll("^[\\p{Z}\\p{C}\"']+|[\\p{Z}\\p{C}\"']+$", "")));
            Preconditions.checkArgument(url.target().getPort() <= 0xffff);
        } catch (IllegalArgumentException | MorphogenException _) {
            throw FailureReason.SETTINGS_INVALID
                    .because(option + ": must be one URL and nothing else.")
                    .advising("Include the scheme, as in https://ntfy.example/TOPIC.");
        }
    }

    public static Webhook in(Path file) {
        try {
            return new Webhook("--notify-file", TextFile.read(file, 1));
        } catch (IOException e) {
            // The name may be the URL, given to the wrong option.
            throw FailureReason.SETTINGS_INVALID
                    .because("--notify-file cannot be read: "
                            + String.valueOf(e.getMessage()).replace(file.toString(), "FILE") + ".")
                    .advising("Specify a text file that contains the URL, or pass the URL to --notify.");
        }
    }

    /** Returns the URL as it was given. */
    public String text() {
        return text;
    }

    @Override
    public Optional<String> post(String json) throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url.target())
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                // With these, ntfy shows the field that Slack shows.
                .header("X-Template", "yes")
                .header("X-Message", "{{.text}}")
                .POST(HttpRequest.BodyPublishers.ofString(json));
        url.authorization().ifPresent(value -> request.header("Authorization", value));
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .build();
        try {
            int status = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream())
                    .statusCode();
            return status / 100 == 2 ? Optional.empty() : Optional.of("it returned HTTP status " + status);
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(e instanceof SSLException ? "the TLS handshake failed" : "it cannot be reached");
        } finally {
            client.shutdownNow();
        }
    }
}
