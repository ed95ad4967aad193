package org.morphogen.runtime.metrics;

/**
 * What a process answers to monitoring, or to a browser, under some path.
 *
 * @param status the HTTP status
 * @param type the content's type
 */
public record MonitoringPage(int status, String type, String text) {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    /** Returns a page for people. */
    public static MonitoringPage html(String text) {
        return new MonitoringPage(OK, "text/html; charset=utf-8", text);
    }

    /** Returns data for programs, with the status that tells whether all is well. */
    static MonitoringPage json(boolean good, String text) {
        return new MonitoringPage(good ? OK : UNAVAILABLE, "application/json", text);
    }

    static MonitoringPage plain(int status, String text) {
        return new MonitoringPage(status, "text/plain; charset=utf-8", text);
    }
}
