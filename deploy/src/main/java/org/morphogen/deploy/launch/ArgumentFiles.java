package org.morphogen.deploy.launch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.settings.TextFile;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Replaces each {@code @FILE} by the options in that file. Picocli's own reader takes a byte order mark or a missing file
 * for an argument, and silently cuts a path at its {@code #}.
 */
final class ArgumentFiles implements IParameterPreprocessor {
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

    /** A comment, a word, or a quote that is not closed. */
    private static final Pattern TOKEN = Pattern.compile(
            "#.*|(?<word>(?:[^\\s\"']++|" + QUOTED.pattern() + ")++)|(?<open>[\"'])", Pattern.UNICODE_CHARACTER_CLASS);

    @Override
    public boolean preprocess(Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
        List<String> expanded = new ArrayList<>();
        while (!arguments.isEmpty()) {
            String argument = arguments.pop();
            try {
                expanded.addAll(argument.startsWith("@") ? read(Path.of(argument.substring(1))) : List.of(argument));
            } catch (IOException e) {
                throw new ParameterException(
                        command.commandLine(), argument + " cannot be read: " + e.getMessage() + ".", e);
            }
        }
        arguments.addAll(expanded.reversed());
        return false;
    }

    private static List<String> read(Path file) throws IOException {
        List<String> words = new ArrayList<>();
        List<String> lines = TextFile.read(file, 1).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            // A command that is pasted from a shell has continued lines.
            String line = lines.get(i).replaceFirst("\\\\\\s*$", "");
            for (Matcher token = TOKEN.matcher(line); token.find(); ) {
                if (token.group("open") != null) {
                    throw new IOException("a quote in line " + (i + 1) + " is not closed");
                }
                if (token.group("word") != null) {
                    words.add(QUOTED.matcher(token.group()).replaceAll("$1$2"));
                }
            }
        }
        return words;
    }
}
