package org.morphogen.bench.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.transport.Endpoint;

/**
 * Asks both parties for accounts from web pages, with the library for these. Needs Node.js, and the repository. Not
 * thread-safe.
 */
public final class BrowserReads {
    private static final int QUESTIONS = 6;

    private final Path library =
            ClusterPlan.ownLauncher().resolveSibling("client-lib").resolve("typescript");
    private final GeneratedChain chain;
    private final List<Endpoint> parties;

    /**
     * How long one answer took, in milliseconds.
     *
     * @param whole from the question to the proven answer
     * @param paused of that, the pauses that the client makes on purpose
     * @param worked processor time of the client
     */
    public record Times(double whole, double paused, double worked) {
        /** Returns how long the answer would have taken without the client's pauses. */
        public double unpaused() {
            return whole - paused;
        }
    }

    /**
     * What one page has measured.
     *
     * @param where the browser, or Node.js if there is none
     * @param first the first question since the page was opened
     * @param further those after it
     */
    public record Visit(String where, Times first, List<Times> further) {}

    /** @param parties where web pages reach a coordinator of each party */
    BrowserReads(GeneratedChain chain, List<Endpoint> parties) {
        if (!Files.isDirectory(library.resolve("node_modules"))) {
            throw new IllegalStateException("Run this first: npm ci --ignore-scripts --prefix " + library);
        }
        this.chain = chain;
        this.parties = parties;
    }

    /** Opens a new page that asks for accounts, one after another. Fails if an answer is wrong. */
    public Visit visit() throws IOException {
        List<Integer> accounts =
                Stream.generate(() -> chain.anyAccount(false)).limit(QUESTIONS).toList();
        List<String> command = new ArrayList<>(List.of("node", "bench/questions.mjs"));
        parties.forEach(party -> command.add("http://" + party));
        accounts.forEach(account -> command.add(GeneratedState.address(account).toString()));
        Process page = new ProcessBuilder(command)
                .directory(library.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Reader out = page.inputReader(StandardCharsets.UTF_8)) {
            JsonNode seen = new ObjectMapper().readTree(out);
            List<Times> times = new ArrayList<>();
            for (int i = 0; i < QUESTIONS; i++) {
                times.add(times(accounts.get(i), seen.path("answers").path(i)));
            }
            return new Visit(seen.path("where").asText(), times.getFirst(), times.subList(1, QUESTIONS));
        } finally {
            page.destroy();
        }
    }

    private Times times(int account, JsonNode answer) {
        String balance = chain.account(account).balance().toString();
        if (!answer.path("balance").asText().equals(balance)) {
            throw new IllegalStateException("A page returned a wrong answer or none. See its output above, if any.");
        }
        return new Times(
                answer.path("millis").asDouble(),
                answer.path("pausedMillis").asDouble(),
                answer.path("workedMillis").asDouble());
    }
}
