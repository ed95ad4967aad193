package org.morphogen.trie;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A trie of {@code @ethereumjs/mpt}, in a process of its own. */
final class EthereumJsTrie implements AutoCloseable {
    private static final Path FOLDER = Path.of("../../proto/src/test/javascript");
    private static final Pattern ROOT = Pattern.compile("\"root\":\"(\\w+)\"");
    private static final Pattern PROVEN = Pattern.compile("\"(\\w{64})\":(?:null|\"(\\w+)\")");
    private static final HexFormat HEX = HexFormat.of();

    private final Process process;
    private final PrintStream questions;
    private final BufferedReader answers;

    /**
     * What the trie answers.
     *
     * @param proven for each proof the value of its key in hex, empty if it has none, {@code invalid} if the proof shows
     *     nothing
     */
    record Answer(String root, Map<String, Optional<String>> proven) {}

    EthereumJsTrie() throws IOException {
        process = new ProcessBuilder("node", "trie.mjs")
                .directory(FOLDER.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        questions = new PrintStream(process.getOutputStream(), true, StandardCharsets.US_ASCII);
        answers = process.inputReader(StandardCharsets.US_ASCII);
    }

    /** Whether {@code npm ci} has installed it. */
    static boolean isInstalled() {
        return Files.isDirectory(FOLDER.resolve("node_modules"));
    }

    /** Sets or deletes leaves, and checks proofs against the trie's root afterwards. */
    Answer ask(Map<String, Optional<byte[]>> changes, Map<String, List<byte[]>> proofs) throws IOException {
        questions.println("{\"changes\":"
                + object(changes, value -> value.map(EthereumJsTrie::text).orElse("null")) + ",\"proofs\":"
                + object(proofs, EthereumJsTrie::list) + "}");
        String answer = Objects.requireNonNull(answers.readLine(), "node ended");
        Matcher root = ROOT.matcher(answer);
        if (!root.find()) {
            throw new IOException("node says " + answer);
        }
        Map<String, Optional<String>> proven = new TreeMap<>();
        Matcher value = PROVEN.matcher(answer);
        while (value.find()) {
            proven.put(value.group(1), Optional.ofNullable(value.group(2)));
        }
        return new Answer(root.group(1), proven);
    }

    private static <T> String object(Map<String, T> map, Function<T, String> json) {
        return map.entrySet().stream()
                .map(entry -> "\"" + entry.getKey() + "\":" + json.apply(entry.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String list(List<byte[]> nodes) {
        return nodes.stream().map(EthereumJsTrie::text).collect(Collectors.joining(",", "[", "]"));
    }

    private static String text(byte[] bytes) {
        return "\"" + HEX.formatHex(bytes) + "\"";
    }

    @Override
    public void close() {
        process.destroy();
    }
}
