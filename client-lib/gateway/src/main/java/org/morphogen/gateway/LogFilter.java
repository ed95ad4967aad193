package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Which logs a wallet wants. Secret.
 *
 * @param addresses those of one of these contracts; of any if there are none
 * @param topics for each place, those that have one of these topics there; any if there are none
 */
record LogFilter(Set<String> addresses, List<Set<String>> topics) {
    static LogFilter of(JsonNode filter) {
        List<Set<String>> topics = new ArrayList<>();
        filter.path("topics").forEach(some -> topics.add(texts(some)));
        return new LogFilter(texts(filter.path("address")), topics);
    }

    /** Returns a text, or a list of them, in lower case. */
    private static Set<String> texts(JsonNode some) {
        Set<String> texts = new HashSet<>();
        if (some.isTextual()) {
            texts.add(some.asText().toLowerCase(Locale.ROOT));
        }
        some.forEach(text -> texts.add(text.asText().toLowerCase(Locale.ROOT)));
        return texts;
    }

    boolean matches(JsonNode log) {
        if (!isOneOf(addresses, log.path("address")) || log.path("topics").size() < topics.size()) {
            return false;
        }
        for (int i = 0; i < topics.size(); i++) {
            if (!isOneOf(topics.get(i), log.path("topics").path(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOneOf(Set<String> wanted, JsonNode text) {
        return wanted.isEmpty() || wanted.contains(text.asText().toLowerCase(Locale.ROOT));
    }

    /** Omits the filter, which is secret. */
    @Override
    public String toString() {
        return "LogFilter[hidden]";
    }
}
