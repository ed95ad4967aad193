package org.morphogen.deploy.summary;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Ends {@code ./morphogen test}: reads the reports of Maven and Node.js, and prints what failed, what was skipped and why,
 * and the counts. The launcher runs this file from source, so it uses the JDK alone.
 */
public final class TestSummary {
    private static final double SLOW_SECONDS = 5;
    private static final int MAX_LISTED = 15;
    private static final int MAX_MESSAGE_CHARS = 900;
    private static final Pattern INTERRUPTED_FRAME =
            Pattern.compile("(?s)timed out after.*?Suppressed:.*?at org\\.morphogen[^(]*\\((.*?)\\)");

    private final List<Case> cases = new ArrayList<>();

    private record Case(String type, String title, double seconds, Optional<String> failure, Optional<String> skip) {}

    /** Takes the folder of the checkout, and {@code slowest} if cases that belong into the slow tier are to be named. */
    public static void main(String[] args) throws Exception {
        System.exit(run(System.out, "true".equals(System.getenv("CI")), args) ? 0 : 1);
    }

    static boolean run(PrintStream out, boolean isCi, String... args)
            throws IOException, ParserConfigurationException, SAXException {
        TestSummary summary = read(Path.of(args[0]));
        if (args.length > 1 && args[1].equals("slowest")) {
            summary.printSlow(out);
        }
        if (isCi) {
            summary.printSlowestClasses(out);
        }
        return summary.print(out, isCi);
    }

    private static TestSummary read(Path root) throws IOException, ParserConfigurationException, SAXException {
        TestSummary summary = new TestSummary();
        try (Stream<Path> reports = Files.find(root, 5, (file, _) -> isReport(file))) {
            for (Path report : reports.sorted().toList()) {
                NodeList all = DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(report.toFile())
                        .getElementsByTagName("testcase");
                boolean isNode = report.toString().contains("/target/node-reports/");
                for (int i = 0; i < all.getLength(); i++) {
                    summary.cases.add(parse((Element) all.item(i), isNode));
                }
            }
        }
        return summary;
    }

    private static boolean isReport(Path file) {
        return file.toString().matches(".*/target/(surefire|failsafe|node)-reports/TEST-[^/]*\\.xml");
    }

    /** In a report of Node.js, the class name is a file or a run of the wallet cases, and the name may be a sentence. */
    private static Case parse(Element test, boolean isNode) {
        String className = test.getAttribute("classname");
        String type = isNode ? className : className.replaceFirst(".*\\.", "");
        return new Case(
                type,
                type + (isNode ? " > " : ".") + test.getAttribute("name"),
                Double.parseDouble(test.getAttribute("time")),
                message(test, "failure").or(() -> message(test, "error").map(text -> text + interruptedAt(test))),
                message(test, "skipped"));
    }

    private static Optional<String> message(Element test, String kind) {
        return Optional.ofNullable((Element) test.getElementsByTagName(kind).item(0))
                .map(found -> found.hasAttribute("message") ? found.getAttribute("message") : found.getTextContent())
                .map(text -> text.split("\n\\s+at ", 2)[0]
                        .replaceAll("org.opentest4j.TestAbortedException:|Assumption failed:", "")
                        .replaceAll("\\s+", " ")
                        .strip())
                .map(TestSummary::shorten);
    }

    /** Returns where a test that timed out was waiting, since CI keeps nothing but this summary. */
    private static String interruptedAt(Element test) {
        Matcher frame = INTERRUPTED_FRAME.matcher(
                test.getElementsByTagName("error").item(0).getTextContent());
        return frame.find() ? ", in " + frame.group(1) : "";
    }

    /** Cuts the middle, since a quoted log names the cause last. */
    private static String shorten(String text) {
        int third = MAX_MESSAGE_CHARS / 3;
        return text.length() <= MAX_MESSAGE_CHARS
                ? text
                : text.substring(0, third) + " ... " + text.substring(text.length() - 2 * third);
    }

    private void printSlowestClasses(PrintStream out) {
        List<Map.Entry<String, Double>> slowest = cases.stream()
                .collect(Collectors.groupingBy(Case::type, Collectors.summingDouble(Case::seconds)))
                .entrySet()
                .stream()
                .filter(type -> type.getValue() > SLOW_SECONDS)
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(MAX_LISTED)
                .toList();
        if (!slowest.isEmpty()) {
            out.println("The slowest classes, by the sum of their cases:");
            slowest.forEach(type -> out.printf("  %3.0f s  %s%n", type.getValue(), type.getKey()));
        }
    }

    /** Times depend on the machine, so they are only shown. */
    private void printSlow(PrintStream out) {
        List<Case> slow =
                cases.stream().filter(test -> test.seconds() > SLOW_SECONDS).toList();
        if (!slow.isEmpty()) {
            out.printf(
                    "Cases over %.0f s; unless they test vectors or privacy, consider @Tag(\"slow\"):%n", SLOW_SECONDS);
            slow.stream()
                    .sorted((one, other) -> Double.compare(other.seconds(), one.seconds()))
                    .limit(MAX_LISTED)
                    .forEach(test -> out.printf("  %3.0f s  %s%n", test.seconds(), test.title()));
        }
    }

    /** Returns whether the run has passed: some test ran, none failed, and in CI none was skipped. */
    private boolean print(PrintStream out, boolean isCi) {
        List<Case> skipped =
                cases.stream().filter(test -> test.skip().isPresent()).toList();
        Map<String, TreeSet<String>> byReason = skipped.stream()
                .collect(Collectors.groupingBy(
                        test -> test.skip().orElseThrow(),
                        TreeMap::new,
                        Collectors.mapping(Case::type, Collectors.toCollection(TreeSet::new))));
        byReason.forEach((why, types) -> out.println("Skipped " + String.join(", ", types) + ": " + why));
        List<Case> failed =
                cases.stream().filter(test -> test.failure().isPresent()).toList();
        for (Case test : failed) {
            out.println("FAILED " + test.title() + ": " + test.failure().orElseThrow());
        }
        boolean skipFails = isCi && !skipped.isEmpty();
        if (skipFails) {
            out.println("With CI=true a skip is a failure.");
        }
        int passed = cases.size() - failed.size() - skipped.size();
        out.printf("%d passed, %d failed, %d skipped%n", passed, failed.size(), skipped.size());
        return passed > 0 && failed.isEmpty() && !skipFails;
    }
}
