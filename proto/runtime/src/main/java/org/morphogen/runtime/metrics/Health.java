package org.morphogen.runtime.metrics;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Whether a process is well, for whoever starts, restarts and watches it.
 *
 * @param notStarted why it has not started yet; empty once it has
 * @param notReady why it cannot do its work; empty while it can
 */
public record Health(Supplier<List<String>> notStarted, Supplier<List<String>> notReady) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the pages at which programs ask for health, by path; each answers 200, or 503 and the reasons. */
    public Map<String, Supplier<MonitoringPage>> pages() {
        Map<String, Supplier<MonitoringPage>> pages = new LinkedHashMap<>();
        pages.put("/livez", () -> MonitoringPage.json(true, "{\"status\":\"alive\"}\n"));
        pages.put("/startupz", () -> page("started", notStarted));
        pages.put("/readyz", () -> page("ready", notReady));
        return pages;
    }

    private static MonitoringPage page(String good, Supplier<List<String>> reasons) {
        List<String> wrong = reasons.get();
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("status", wrong.isEmpty() ? good : "not " + good);
        if (!wrong.isEmpty()) {
            answer.put("reasons", wrong);
        }
        try {
            return MonitoringPage.json(wrong.isEmpty(), JSON.writeValueAsString(answer) + "\n");
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("texts are always writable", e);
        }
    }
}
