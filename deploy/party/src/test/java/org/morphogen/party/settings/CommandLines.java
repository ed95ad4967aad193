package org.morphogen.party.settings;

import picocli.CommandLine;

public final class CommandLines {
    private CommandLines() {}

    /** Parses and checks the arguments of {@code morphogen party}. */
    public static PartyOptions options(String... arguments) {
        PartyOptions options = CommandLine.populateCommand(new PartyOptions(), arguments);
        options.check();
        return options;
    }
}
