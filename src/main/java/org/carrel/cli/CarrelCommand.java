package org.carrel.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.ProgramVersion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The top-level `carrel` command. The `main` package adds the subcommands that need more than the REST API.
@Command(
        name = "carrel",
        description = "Run Shiny, Jupyter and RStudio sessions for many users.",
        mixinStandardHelpOptions = true,
        versionProvider = CarrelCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Example:", "  carrel demo", "", "For help on a command, run: carrel COMMAND --help"})
public final class CarrelCommand extends CommandWithSubcommands {
    private static final List<Subcommand> CLIENT_COMMANDS = List.of(
            new Subcommand("apps", CommandGroup.USERS, 10, AppsCommand::new),
            new Subcommand("start", CommandGroup.USERS, 20, StartCommand::new),
            new Subcommand(RunCommand.NAME, CommandGroup.USERS, 25, RunCommand::new),
            new Subcommand("sessions", CommandGroup.USERS, 30, SessionsCommand::new),
            new Subcommand("logs", CommandGroup.USERS, 40, LogsCommand::new),
            new Subcommand("stop", CommandGroup.USERS, 50, StopCommand::new),
            new Subcommand("extend", CommandGroup.USERS, 60, ExtendCommand::new),
            new Subcommand("share", CommandGroup.USERS, 70, ShareCommand::new),
            new Subcommand("quota", CommandGroup.USERS, 80, QuotaCommand::new),
            new Subcommand("token", CommandGroup.USERS, 100, TokenCommand::new),
            new Subcommand("nodes", CommandGroup.ADMINISTRATORS, 30, NodesCommand::new),
            new Subcommand("drain", CommandGroup.ADMINISTRATORS, 40, DrainCommand.Drain::new),
            new Subcommand("undrain", CommandGroup.ADMINISTRATORS, 50, DrainCommand.Undrain::new),
            new Subcommand("forget", CommandGroup.ADMINISTRATORS, 60, ForgetCommand::new),
            new Subcommand("meta", CommandGroup.ADMINISTRATORS, 70, MetaCommand::new),
            new Subcommand("launch", CommandGroup.ADMINISTRATORS, 90, LaunchCommand::new),
            new Subcommand("invite", CommandGroup.SERVER, 90, InviteCommand::new));

    final CommandEnvironment environment;

    private CarrelCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    /// Parses the command line and runs the command.
    /// @param extraCommands the commands of the server, the tools and the features
    /// @return the exit code
    public static int execute(CommandEnvironment environment, List<Subcommand> extraCommands, String... arguments) {
        List<Subcommand> all = new ArrayList<>(extraCommands);
        all.addAll(CLIENT_COMMANDS);
        // Reading one command's annotations takes 15 ms, so only the requested command is loaded.
        List<Subcommand> requested = all.stream()
                .filter(command -> arguments.length > 0 && command.firstWord().equals(arguments[0]))
                .toList();
        return buildCommandLine(environment, requested.isEmpty() ? all : requested)
                // A job's argument, such as curl's `@data.json`, must not be replaced with a local file.
                .setExpandAtFiles(arguments.length == 0 || !arguments[0].equals(RunCommand.NAME))
                .execute(arguments);
    }

    private static CommandLine buildCommandLine(CommandEnvironment environment, List<Subcommand> commands) {
        CommandLine line = new CommandLine(new CarrelCommand(environment));
        for (Subcommand command : commands) {
            CommandLine parent = line.getSubcommands().get(command.firstWord());
            if (command.name().equals(command.firstWord()))
                line.addSubcommand(command.name(), command.factory().get());
            else if (parent != null) parent.addSubcommand(command.factory().get());
        }
        line.getSubcommands().values().forEach(CarrelCommand::configureHelp);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
        line.getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> CommandGroup.render(help, commands));
        line.setOut(new PrintWriter(environment.out(), true));
        line.setErr(new PrintWriter(environment.err(), true));
        line.setColorScheme(CommandLine.Help.defaultColorScheme(
                environment.colours() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF));
        line.setParameterExceptionHandler((error, arguments) -> handleUsageError(error, environment));
        line.setExecutionExceptionHandler((thrown, command, parsed) -> handleFailure(thrown, command, environment));
        return line;
    }

    private static void configureHelp(CommandLine command) {
        CommandSpec spec = command.getCommandSpec().mixinStandardHelpOptions(true);
        UsageMessageSpec usage = spec.usageMessage();
        usage.description(paragraphs(usage.description()));
        usage.exitCodeListHeading("%nExit codes:%n");
        usage.exitCodeList(ExitCode.list());
        spec.versionProvider(new Version());
        command.getSubcommands().values().forEach(CarrelCommand::configureHelp);
    }

    /// Joins each line that ends in mid-sentence with the next line, because command lists show only the first line
    /// of a description.
    static String[] paragraphs(String... lines) {
        List<String> joined = new ArrayList<>();
        boolean continues = false;
        for (String line : lines) {
            if (continues && !line.startsWith(" ")) joined.add(joined.removeLast() + " " + line);
            else joined.add(line);
            continues = !line.startsWith(" ") && !line.matches("(?s).*[.:]");
        }
        return joined.toArray(String[]::new);
    }

    private static int handleUsageError(CommandLine.ParameterException error, CommandEnvironment environment) {
        String name = error.getCommandLine().getCommandSpec().qualifiedName();
        environment.err().println(error.getMessage());
        CommandLine.UnmatchedArgumentException.printSuggestions(error, environment.err());
        environment.err().println("Try: " + name + " --help");
        return ExitCode.USAGE.code();
    }

    private static int handleFailure(Exception thrown, CommandLine command, CommandEnvironment environment) {
        environment.err().println(CommandErrorMessages.of(thrown, requestContext(command, environment)));
        if (environment
                .variable("CARREL_LOG_LEVEL")
                .filter("debug"::equalsIgnoreCase)
                .isPresent()) thrown.printStackTrace(environment.err());
        return ExitCode.of(thrown).code();
    }

    private static CommandErrorMessages.RequestContext requestContext(
            CommandLine command, CommandEnvironment environment) {
        for (CommandSpec mixin : command.getCommandSpec().mixins().values())
            if (mixin.userObject() instanceof ServerOptions serverOptions)
                return serverOptions.errorContext(environment);
        return new CommandErrorMessages.RequestContext(
                "the configured address", Optional.empty(), "carrel token --save");
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"carrel " + ProgramVersion.current()};
        }
    }
}
