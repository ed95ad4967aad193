package org.morphogen.server.grpc;

import java.util.Map;
import java.util.Optional;
import org.slf4j.MDC;

/**
 * What a thread's log lines belong to: an administrator's call, a leader's term, a generation. Work that is passed on to
 * another thread takes it along with {@link #kept}.
 */
public final class LogContext {
    private LogContext() {}

    /** Returns the task in a form that can run on any thread: its log lines belong to what those of this thread do. */
    public static Runnable kept(Runnable task) {
        Map<String, String> context = current();
        return () -> run(context, task);
    }

    /** Runs a task whose log lines also belong to what {@code more} names. */
    public static void run(Map<String, String> more, Runnable task) {
        Map<String, String> before = current();
        more.forEach(MDC::put);
        try {
            task.run();
        } finally {
            MDC.setContextMap(before);
        }
    }

    private static Map<String, String> current() {
        return Optional.ofNullable(MDC.getCopyOfContextMap()).orElse(Map.of());
    }
}
