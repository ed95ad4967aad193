package org.morphogen.coordinator.fetch;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLConnection;
import java.nio.file.Path;
import java.time.Duration;
import org.morphogen.failure.FailureReason;

/**
 * The folder on a web server or on a disk in which a snapshot's files are. Thread-safe.
 *
 * @param folder ends with a slash
 * @param timeout how long to wait for the next bytes
 */
record SnapshotAddress(URI folder, Duration timeout) implements SnapshotSource {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String RIGHT_ADDRESS = "The URL must point to the folder that contains the manifest.";
    private static final int TOO_MANY_REQUESTS = 429;

    /** Parses an address: {@code https://}, {@code http://} or {@code file:}, or else a path. */
    static SnapshotAddress of(String text) {
        if (!text.matches("(https?|file):.*")) {
            return new SnapshotAddress(withSlash(Path.of(text).toUri().toString()), TIMEOUT);
        }
        return new SnapshotAddress(withSlash(text), TIMEOUT);
    }

    private static URI withSlash(String text) {
        try {
            return new URI(text.endsWith("/") ? text : text + "/");
        } catch (URISyntaxException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("URL: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    /**
     * Opens a file with the older one of the JDK's two HTTP clients, since it alone limits the time of each read, and
     * reads {@code file:} too. Fails with SETTINGS_INVALID if there is no such file, or the server refuses it.
     */
    @Override
    public InputStream open(String file, long from) throws IOException {
        URLConnection connection = folder.resolve(file).toURL().openConnection();
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout((int) timeout.toMillis());
        connection.setUseCaches(false);
        if (from > 0) {
            connection.setRequestProperty("Range", "bytes=" + from + "-");
        }
        try {
            boolean startsThere = connection instanceof HttpURLConnection http
                    && status(http, file) == HttpURLConnection.HTTP_PARTIAL;
            InputStream in = connection.getInputStream();
            if (!startsThere) {
                // A folder, or a server that sends whole files only.
                in.skipNBytes(from);
            }
            return in;
        } catch (FileNotFoundException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("URL: " + folder.resolve(file) + " does not exist. " + RIGHT_ADDRESS)
                    .causedBy(e);
        }
    }

    /** Returns 200 or 206. Server errors and busy responses may be temporary, so they can be retried. */
    private int status(HttpURLConnection http, String file) throws IOException {
        int status = http.getResponseCode();
        if (status == HttpURLConnection.HTTP_OK || status == HttpURLConnection.HTTP_PARTIAL) {
            return status;
        }
        if (status >= HttpURLConnection.HTTP_INTERNAL_ERROR
                || status == HttpURLConnection.HTTP_CLIENT_TIMEOUT
                || status == TOO_MANY_REQUESTS) {
            throw new IOException("HTTP status " + status);
        }
        throw FailureReason.SETTINGS_INVALID.because("URL: the server refused " + folder.resolve(file)
                + " with HTTP status " + status + ". " + RIGHT_ADDRESS);
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
