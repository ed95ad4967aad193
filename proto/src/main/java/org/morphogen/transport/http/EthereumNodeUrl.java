package org.morphogen.transport.http;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.morphogen.failure.FailureReason;

/**
 * The URL of the party's execution client. User, path and query may be secret, so {@link #toString} shows none of them.
 *
 * @param target the URL without the user
 * @param authorization value of the Authorization header, made from user and password
 */
public record EthereumNodeUrl(URI target, Optional<String> authorization) {
    /** What to do about a URL that {@link #hasBrokenPassword}. */
    public static final String ENCODING_ADVICE =
            "in user and password, write @ as %40, # as %23, / as %2F and ? as %3F";

    /** Whether special characters have cut a password short, so that a part of it would be taken for the host. */
    public static boolean hasBrokenPassword(URI url) {
        String afterHost = url.getRawUserInfo() == null ? "" : url.getRawPath() + url.getRawQuery();
        return (afterHost + url.getRawFragment()).contains("@");
    }

    /**
     * Parses the URL of an execution client. Fails with SETTINGS_INVALID if it is not an http or https URL; the message
     * does not contain the URL, which may be secret.
     */
    public static EthereumNodeUrl of(URI url) {
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
        if (!(scheme.equals("http") || scheme.equals("https")) || url.getHost() == null) {
            throw FailureReason.SETTINGS_INVALID.because("node: must be a URL such as http://127.0.0.1:8545");
        }
        if (hasBrokenPassword(url)) {
            throw FailureReason.SETTINGS_INVALID.because("node: " + ENCODING_ADVICE + ".");
        }
        StringBuilder bare = new StringBuilder(scheme + "://" + authority(url));
        bare.append(url.getRawPath() == null || url.getRawPath().isEmpty() ? "/" : url.getRawPath());
        if (url.getRawQuery() != null) {
            bare.append('?').append(url.getRawQuery());
        }
        return new EthereumNodeUrl(
                URI.create(bare.toString()),
                Optional.ofNullable(url.getUserInfo()).map(EthereumNodeUrl::basic));
    }

    /** Returns only scheme, host and port of the URL. */
    @Override
    public String toString() {
        return target.getScheme() + "://" + authority(target);
    }

    private static String authority(URI url) {
        return url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
    }

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
    }
}
