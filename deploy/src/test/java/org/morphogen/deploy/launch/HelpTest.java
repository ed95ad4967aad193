package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

class HelpTest {
    @Test
    void theMainHelpNamesTheProductAndGroupsEveryCommand() {
        assertThat(help(Main.commandLine()))
                .containsSubsequence("RPC endpoint for wallets", "Read privately:\n  gateway", "Run a party:")
                .containsPattern("Other commands:\n  help .*\n\n")
                .doesNotContain("warm-up");
    }

    @Test
    void commandsAddedAtRunTimeAreGroupedByName() {
        CommandLine root = new CommandLine(new MorphogenCommand())
                .addSubcommand("extra", CommandSpec.create())
                .addSubcommand("demo", CommandSpec.create());

        assertThat(help(root))
                .containsSubsequence("Try it:\n  demo", "Other commands:\n  extra")
                .doesNotContain("Run a party:");
    }

    @Test
    void theMainHelpExplainsEveryExitCode() throws IllegalAccessException {
        String help = help(Main.commandLine());

        assertThat(help).contains("Do not retry");
        for (Field code : ExitCode.class.getFields()) {
            assertThat(help).as(code.getName()).contains("\n  " + code.getInt(null) + " ");
        }
    }

    @Test
    void theGatewayGroupsEveryFlag() {
        assertThat(help(gateway()))
                .containsSubsequence("Parties and chain:", "--party0=", "Network privacy:", "--proxy=", "--cover=")
                .containsPattern("Other options:\n  -h, --help .*\n  -V, --version .*\n\n")
                .containsPattern("Default:\\s+256\\.")
                .doesNotContain("--exit-with");
    }

    @Test
    void theGatewaysExampleParses() {
        String example = help(gateway())
                .lines()
                .filter(line -> line.startsWith("  morphogen gateway "))
                .findFirst()
                .orElseThrow();
        String[] arguments = example.replace("  morphogen gateway ", "").split(" ", -1);

        assertThat(gateway().parseArgs(arguments).hasMatchedOption("--relay")).isTrue();
    }

    @Test
    void everyCommandBeginsWithAnImperative() {
        assertThat(commandsBelow(Main.commandLine()))
                .isNotEmpty()
                .allSatisfy(command ->
                        assertThat(command.usageMessage().description()[0]).doesNotContainPattern("^\\w+s\\b"));
    }

    @Test
    void placeholdersAndDefaultsHaveOneStyle() {
        assertThat(commandsBelow(Main.commandLine()).flatMap(command -> command.args().stream()))
                .filteredOn(argument -> argument.arity().max() > 0)
                .isNotEmpty()
                .allSatisfy(argument -> {
                    assertThat(argument.paramLabel()).matches("[A-Z:@|\\[\\]]+");
                    assertThat(String.join(" ", argument.description()))
                            .doesNotContain("(" + argument.defaultValueString() + ")")
                            .doesNotContainPattern("[ (]default\\b");
                });
    }

    private static CommandLine gateway() {
        return Main.commandLineFor(new String[] {"gateway"})
                .parseArgs("gateway", "--help")
                .asCommandLineList()
                .getLast();
    }

    /** Returns the visible commands at any depth, without picocli's own {@code help}. */
    private static Stream<CommandSpec> commandsBelow(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden() && !command.helpCommand())
                .flatMap(command -> Stream.concat(Stream.of(command), commandsBelow(command.commandLine())));
    }

    private static String help(CommandLine command) {
        return command.getUsageMessage(Ansi.OFF);
    }
}
