package org.carrel.compatibility;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Collects the commands, options and parameters from the argument parser's model. Hidden commands and options are
/// included, because one version passes them to another during an upgrade.
public final class CommandFacts {
    private static final String PROBE = "compatibility-probe";

    private CommandFacts() {}

    static InterfaceFacts collect(Path home) throws ReflectiveOperationException {
        InterfaceFacts facts = new InterfaceFacts();
        addCommand(facts, "carrel", root(home));
        return facts;
    }

    /// Returns the full name of every command, such as `carrel user add`.
    public static List<String> names(Path home) throws ReflectiveOperationException {
        return namesBelow("carrel", root(home));
    }

    private static List<String> namesBelow(String parent, CommandSpec command) {
        List<String> names = new ArrayList<>();
        command.subcommands().forEach((name, line) -> {
            if (name.equals(PROBE)) return;
            names.add(parent + " " + name);
            names.addAll(namesBelow(parent + " " + name, line.getCommandSpec()));
        });
        return names;
    }

    private static CommandSpec root(Path home) throws ReflectiveOperationException {
        // A command that is added to the command line can reach all the others through its parent.
        CommandSpec probe = CommandSpec.create();
        EntryPoints.run(
                Map.of(), home, new PrintStream(OutputStream.nullOutputStream()), Map.of(PROBE, () -> probe), "-V");
        return probe.root();
    }

    private static void addCommand(InterfaceFacts facts, String name, CommandSpec command) {
        facts.add(name, "command");
        for (OptionSpec option : command.options())
            for (String spelling : option.names()) addOption(facts, name + " " + spelling, option);
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String subject = name + " parameter-" + (parameter.index().min() + 1);
            facts.add(new InterfaceFact(subject, "parameter", isRequired(parameter), false));
            addValues(facts, subject, parameter);
        }
        command.subcommands().forEach((subcommand, line) -> {
            if (!subcommand.equals(PROBE)) addCommand(facts, name + " " + subcommand, line.getCommandSpec());
        });
    }

    private static void addOption(InterfaceFacts facts, String subject, OptionSpec option) {
        facts.add(new InterfaceFact(subject, "option", isRequired(option), false));
        if (option.arity().min() == 0) facts.add(subject, "works without a value");
        if (option.arity().max() > 0) facts.add(subject, "takes a value");
        if (!option.splitRegex().isEmpty()) facts.add(subject, "splits its value at " + option.splitRegex());
        addValues(facts, subject, option);
    }

    private static void addValues(InterfaceFacts facts, String subject, ArgSpec argument) {
        if (argument.isMultiValue()) facts.add(subject, "can be repeated");
        Iterable<String> values = argument.completionCandidates();
        if (values != null) values.forEach(value -> facts.add(subject, "accepts " + value));
    }

    /// The parser marks every member of a group as required, even if the group as a whole is optional.
    private static boolean isRequired(ArgSpec argument) {
        ArgGroupSpec group = argument.group();
        return argument.required() && (group == null || group.multiplicity().min() > 0 && !group.exclusive());
    }
}
