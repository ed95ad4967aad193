package org.morphogen.deploy.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The command {@code morphogen manual}: writes manual pages and the shell's completion from the commands' own help. */
@Command(name = "manual", description = "Write manual pages and bash completion.", hidden = true)
final class ManualCommand implements Callable<Integer> {
    @Option(names = "--man", paramLabel = "DIR", description = "Where to write a page for each command.")
    private @Nullable Path man;

    @Option(names = "--completion", paramLabel = "FILE", description = "Where to write the completion.")
    private @Nullable Path completion;

    @Option(names = "--markdown", paramLabel = "FILE", description = "Where to write one page for all commands.")
    private @Nullable Path markdown;

    @Override
    public Integer call() throws IOException {
        CommandLine all = Main.commandLine();
        if (completion != null) {
            Files.writeString(completion, AutoComplete.bash("morphogen", all));
        }
        if (markdown != null) {
            Files.writeString(markdown, CommandReference.markdown(all));
        }
        if (man != null) {
            write(man, all);
        }
        return 0;
    }

    private static void write(Path folder, CommandLine command) throws IOException {
        String name = command.getCommandSpec().qualifiedName("-").replace(" ", "-");
        Files.writeString(folder.resolve(name + ".1"), page(name, command));
        for (CommandLine below : documented(command)) {
            write(folder, below);
        }
    }

    /** Returns the subcommands that get a page, without their aliases. */
    static List<CommandLine> documented(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .filter(below -> !below.getCommandSpec().usageMessage().hidden()
                        && !below.getCommandName().equals("help"))
                .toList();
    }

    private static String page(String name, CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        String[] description = spec.usageMessage().description();
        StringBuilder page = new StringBuilder(".TH " + name.toUpperCase(Locale.ROOT) + " 1\n.SH NAME\n");
        page.append(name)
                .append(" \\- ")
                .append(text(firstSentence(String.join(" ", description))))
                .append('\n');
        page.append(".SH SYNOPSIS\n.nf\n")
                .append(text(command.getHelp().synopsis(0).strip()))
                .append("\n.fi\n.SH DESCRIPTION\n")
                .append(lines(description));
        section(page, "ARGUMENTS", spec.positionalParameters());
        section(page, "OPTIONS", spec.options());
        Set<CommandLine> below = new LinkedHashSet<>(command.getSubcommands().values());
        below.removeIf(one -> one.getCommandSpec().usageMessage().hidden());
        if (!below.isEmpty()) {
            page.append(".SH COMMANDS\n");
            below.forEach(one -> page.append(".TP\n.B ")
                    .append(one.getCommandName())
                    .append('\n')
                    .append(lines(one.getCommandSpec().usageMessage().description())));
        }
        if (!spec.usageMessage().exitCodeList().isEmpty()) {
            page.append(".SH EXIT CODES\n");
            spec.usageMessage()
                    .exitCodeList()
                    .forEach((code, means) -> page.append(".TP\n")
                            .append(code.strip())
                            .append('\n')
                            .append(text(means))
                            .append('\n'));
        }
        return page.toString();
    }

    static String firstSentence(String description) {
        int end = description.indexOf(". ");
        return end < 0 ? description : description.substring(0, end + 1);
    }

    private static void section(StringBuilder page, String title, Iterable<? extends ArgSpec> arguments) {
        StringBuilder entries = new StringBuilder();
        for (ArgSpec argument : arguments) {
            if (!argument.hidden()) {
                entries.append(".TP\n.B ")
                        .append(text(name(argument)))
                        .append('\n')
                        .append(lines(argument.description()));
            }
        }
        if (!entries.isEmpty()) {
            page.append(".SH ").append(title).append('\n').append(entries);
        }
    }

    static String name(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel();
        }
        String names = String.join(", ", option.names());
        return option.arity().max() == 0 ? names : names + "=" + option.paramLabel();
    }

    private static String lines(String[] parts) {
        return Arrays.stream(parts).map(part -> text(part) + "\n").collect(Collectors.joining());
    }

    /** Resolves picocli's own signs. */
    static String plain(String any) {
        return Ansi.OFF.string(any).replace("%n", "\n").replace("%%", "%");
    }

    /** Returns a text as troff takes it. */
    private static String text(String any) {
        return plain(any).replace("\\", "\\\\").replace("-", "\\-").replaceAll("(?m)^([.'])", "\\\\&$1");
    }
}
