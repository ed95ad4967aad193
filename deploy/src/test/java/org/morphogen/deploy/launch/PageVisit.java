package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A real browser that uses the demo's page. Its pictures stay in {@code target/demo-page}. */
final class PageVisit {
    private static final Path SCRIPTS = Path.of("src/test/javascript").toAbsolutePath();
    private static final Path PICTURES = Path.of("target/demo-page").toAbsolutePath();
    /** The client for web pages, as its own tests leave it. */
    private static final Path LIBRARY = Path.of("../client-lib/typescript/build/src/index.js");

    private static final String PAGE_URL = "Try it yourself.*\n +(http\\S+)";
    private static final int ID_BYTES = 9;
    private static final Path BROWSER = Path.of("/usr/bin/chromium");

    private PageVisit() {}

    /** Returns the execution client for the demo. */
    static Path anvil() {
        return SCRIPTS.resolve("node_modules/@foundry-rs/anvil-linux-amd64/bin/anvil");
    }

    /** Whether this machine has what a visit needs; with CI=true it must. */
    static boolean isPossible() {
        return (Files.isExecutable(anvil()) && Files.isExecutable(BROWSER) && Files.exists(LIBRARY))
                || "true".equals(System.getenv("CI"));
    }

    static String nodeUrl(String story) {
        return find("The execution client is at (http\\S+)\\.", story);
    }

    /** Looks accounts and tokens up while blocks come and one is replaced, and has a party lie. */
    static void make(String story) throws IOException {
        Files.createDirectories(PICTURES);
        Process process = new ProcessBuilder(
                        "node",
                        "demo-page.mjs",
                        find(PAGE_URL, story),
                        nodeUrl(story),
                        PICTURES.toString(),
                        BROWSER.toString())
                .directory(SCRIPTS.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Reader out = process.inputReader(StandardCharsets.UTF_8)) {
            JsonNode seen = new ObjectMapper().readTree(out);
            assertThat(seen.path("shown")).hasSizeGreaterThan(8).allSatisfy(answer -> {
                assertThat(answer.path("found")).as("%s", answer).isEqualTo(answer.path("expected"));
                assertThat(answer.path("steps").asInt()).as("%s", answer).isGreaterThan(1);
            });
            assertThat(seen.path("sent"))
                    .extracting(JsonNode::asText)
                    .allMatch(text -> text.contains(sentByJava(story)));
            assertThat(seen.path("caught").asText()).isEqualTo("Caught");
            assertThat(seen.path("phoneFits").asBoolean()).isTrue();
            assertThat(seen.path("elsewhere")).isEmpty();
            assertThat(seen.path("errors")).isEmpty();
            System.out.println("A proven account with the client for browsers: " + seen.path("time"));
        } finally {
            process.destroy();
        }
    }

    /** Freezes and thaws party 1 before and while the page is open, and in the end kills it. */
    static void makeDuringOutages(String story) throws IOException, InterruptedException {
        String party = find("party 1   (.*coordinator.*)", story);
        List<String> command = new ArrayList<>(List.of(
                "node",
                "demo-outages.mjs",
                find(PAGE_URL, story),
                Files.createDirectories(PICTURES).toString(),
                BROWSER.toString(),
                find("coordinator[^(]*\\((\\d+)\\)", party)));
        Pattern.compile("\\((\\d+)\\)")
                .matcher(party)
                .results()
                .map(pid -> pid.group(1))
                .filter(pid -> !command.contains(pid))
                .forEach(command::add);
        Process process = new ProcessBuilder(command)
                .directory(SCRIPTS.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /**
     * Returns how many bytes the Java client has sent to each party for an account, as the page writes it. What the story tells
     * lacks the id of each message.
     */
    private static String sentByJava(String story) {
        String lookup = story.substring(story.indexOf("3. The lookups"));
        int bytes = Pattern.compile("of party 0 saw ([0-9,]+) bytes")
                .matcher(lookup.substring(0, lookup.indexOf("\n\n")))
                .results()
                .mapToInt(saw -> ID_BYTES + Integer.parseInt(saw.group(1).replace(",", "")))
                .sum();
        return String.format(Locale.ROOT, "%,d bytes", bytes);
    }

    private static String find(String pattern, String story) {
        Matcher found = Pattern.compile(pattern).matcher(story);
        assertThat(found.find()).as("%s in %s", pattern, story).isTrue();
        return found.group(1);
    }
}
