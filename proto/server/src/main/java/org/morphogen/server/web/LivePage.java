package org.morphogen.server.web;

import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** What the status page and a party's front page share. */
public final class LivePage {
    /**
     * Keeps a page up to date. That needs a title of the form "STATE: name", {@code data-pause-ms} on its body, a {@code main},
     * and a hidden element {@code old}, which is shown while the server does not answer.
     */
    public static final String SCRIPT = resource(LivePage.class, "live-page.js");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private LivePage() {}

    /** Returns a time in UTC, without saying so. */
    public static String time(Instant time) {
        return TIME.format(time);
    }

    /** Returns a text that lies beside a class. */
    public static String resource(Class<?> beside, String name) {
        try {
            return Resources.toString(Resources.getResource(beside, name), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalStateException("the program's own page cannot be read", e);
        }
    }
}
