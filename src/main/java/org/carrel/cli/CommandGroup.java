package org.carrel.cli;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;

/// The headings under which `carrel --help` lists commands.
public enum CommandGroup {
    USERS("Commands for users:"),
    PUBLISHERS("Commands for publishing apps:"),
    ADMINISTRATORS("Commands for administrators:"),
    SERVER("Commands to run on a Carrel server:"),
    /// Commands that `carrel --help` omits: nested commands, internal commands and developer tools.
    UNLISTED("");

    private final String heading;

    CommandGroup(String heading) {
        this.heading = heading;
    }

    static String render(Help help, List<Subcommand> commands) {
        StringBuilder text = new StringBuilder();
        for (CommandGroup group : values()) {
            Map<String, Help> listed = new LinkedHashMap<>();
            commands.stream()
                    .filter(command -> command.group() == group && group != UNLISTED)
                    .sorted(Comparator.comparingInt(Subcommand::position))
                    .forEach(command ->
                            listed.put(command.name(), help.subcommands().get(command.name())));
            if (!listed.isEmpty()) text.append("\n" + group.heading + "\n" + help.commandList(listed));
        }
        return text.toString();
    }
}
