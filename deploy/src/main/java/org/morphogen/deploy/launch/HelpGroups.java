package org.morphogen.deploy.launch;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Prints the subcommands or options in a command's help under headings. Unlike picocli's argument groups, this has no
 * effect on parsing or default values.
 *
 * <p>Names are resolved when the help is printed, so subcommands may be added at run time. Whatever no group names
 * comes last, and an empty group is left out.
 */
final class HelpGroups {
    /** A heading, and the names of the subcommands or options under it, in order. */
    record Group(String heading, List<String> names) {
        static Group of(String heading, String... names) {
            return new Group(heading, List.of(names));
        }
    }

    private final List<Group> groups;

    HelpGroups(Group... groups) {
        this.groups = List.of(groups);
    }

    void groupCommandsOf(CommandSpec command) {
        command.usageMessage()
                .commandListHeading("")
                .sectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, this::renderCommands);
    }

    void groupOptionsOf(CommandSpec command) {
        command.usageMessage().sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, this::renderOptions);
    }

    private String renderCommands(Help help) {
        return render(help.subcommands(), "Other commands", help::commandList);
    }

    private String renderOptions(Help help) {
        Map<String, OptionSpec> visible = new LinkedHashMap<>();
        for (OptionSpec option : help.commandSpec().options()) {
            if (!option.hidden()) {
                visible.put(option.longestName(), option);
            }
        }
        return render(visible, "Other options", options -> {
            Help.Layout layout = help.createDefaultLayout();
            options.values().forEach(option -> layout.addOption(option, help.parameterLabelRenderer()));
            return layout.toString();
        });
    }

    private <T> String render(Map<String, T> byName, String lastHeading, Function<Map<String, T>, String> table) {
        Map<String, T> remaining = new LinkedHashMap<>(byName);
        StringBuilder text = new StringBuilder();
        for (Group group : groups) {
            Map<String, T> members = new LinkedHashMap<>();
            for (String name : group.names()) {
                T member = remaining.remove(name);
                if (member != null) {
                    members.put(name, member);
                }
            }
            text.append(section(group.heading(), members, table));
        }
        return text.append(section(lastHeading, remaining, table)).toString();
    }

    private static <T> String section(String heading, Map<String, T> members, Function<Map<String, T>, String> table) {
        return members.isEmpty() ? "" : "%n%s:%n%s".formatted(heading, table.apply(members));
    }
}
