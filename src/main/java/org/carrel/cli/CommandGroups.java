package org.carrel.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The headings under which `carrel --help` lists commands, and the commands that it hides.
final class CommandGroups {
    private record Group(String heading, List<String> commands) {
        Group(String heading, String commands) {
            this(heading, List.of(commands.split(" ")));
        }
    }

    private static final List<Group> GROUPS = List.of(
            new Group("Commands for users:", "apps start sessions logs stop extend share quota ledger token tunnel"),
            new Group("Commands for publishing apps:", "publish published"),
            new Group(
                    "Commands for administrators:",
                    "user notice nodes drain undrain forget meta home launch rserve pools pool"),
            new Group(
                    "Commands to run on a Carrel server:",
                    "demo check up service upgrade backup restore init invite join accounts import"));

    /// These commands are for Carrel itself and its developers. They work, but the help does not list them.
    private static final Set<String> HIDDEN = Set.of("inside", "simulate", "warm");

    private CommandGroups() {}

    static void apply(CommandLine root) {
        root.getSubcommands().forEach((name, command) -> {
            if (HIDDEN.contains(name)) command.getCommandSpec().usageMessage().hidden(true);
        });
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    }

    private static String render(Help help) {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) text.append(section(help, group));
        List<String> others = help.subcommands().keySet().stream()
                .filter(name ->
                        GROUPS.stream().noneMatch(group -> group.commands().contains(name)))
                .toList();
        return text.append(section(help, new Group("Other commands:", others))).toString();
    }

    private static String section(Help help, Group group) {
        Map<String, Help> commands = new LinkedHashMap<>();
        for (String name : group.commands()) {
            Help command = help.subcommands().get(name);
            if (command != null) commands.put(name, command);
        }
        return commands.isEmpty() ? "" : "\n" + group.heading() + "\n" + help.commandList(commands);
    }
}
