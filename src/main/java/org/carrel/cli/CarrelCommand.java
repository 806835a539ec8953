package org.carrel.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.base.ProgramVersion;
import org.carrel.feature.backup.cli.BackupCommand;
import org.carrel.feature.fronts.cli.RserveCommand;
import org.carrel.feature.fronts.cli.TunnelCommand;
import org.carrel.feature.homes.cli.HomeCommand;
import org.carrel.feature.notices.NoticeCommand;
import org.carrel.feature.pools.cli.PoolCommand;
import org.carrel.feature.pools.cli.PoolsCommand;
import org.carrel.feature.publishing.cli.PublishCommand;
import org.carrel.feature.publishing.cli.PublishedCommand;
import org.carrel.feature.usage.LedgerCommand;
import org.carrel.feature.users.UserCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The top-level `carrel` command. The `main` package adds the subcommands that need more than the REST API.
@Command(
        name = "carrel",
        description = "Run Shiny, Jupyter and RStudio sessions for many users.",
        mixinStandardHelpOptions = true,
        versionProvider = CarrelCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Example:", "  carrel demo", "", "For help on a command, run: carrel COMMAND --help"})
public final class CarrelCommand implements Runnable {
    @Spec
    CommandSpec spec = CommandSpec.create();

    private final CommandEnvironment environment;

    private CarrelCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    /// Parses the command line and runs the command.
    /// @param extraCommands additional commands from other packages, keyed by name. Each must be annotated with
    ///     `@Command`
    /// @return the exit code
    public static int execute(
            CommandEnvironment environment, Map<String, Supplier<Object>> extraCommands, String... arguments) {
        Map<String, Supplier<Object>> all = new LinkedHashMap<>(extraCommands);
        all.put("apps", () -> new AppsCommand(environment));
        all.put("start", () -> new StartCommand(environment));
        all.put("sessions", () -> new SessionsCommand(environment));
        all.put("logs", () -> new LogsCommand(environment));
        all.put("stop", () -> new StopCommand(environment));
        all.put("nodes", () -> new NodesCommand(environment));
        all.put("drain", () -> new DrainCommand.Drain(environment));
        all.put("undrain", () -> new DrainCommand.Undrain(environment));
        all.put("notice", () -> new NoticeCommand(environment));
        all.put("launch", () -> new LaunchCommand(environment));
        all.put("meta", () -> new MetaCommand(environment));
        all.put("pools", () -> new PoolsCommand(environment));
        all.put("pool", () -> PoolCommand.buildCommandLine(environment));
        all.put("ledger", () -> new LedgerCommand(environment));
        all.put("rserve", () -> new RserveCommand(environment));
        all.put("forget", () -> new ForgetCommand(environment));
        all.put("extend", () -> new ExtendCommand(environment));
        all.put("share", () -> new ShareCommand(environment));
        all.put("publish", () -> new PublishCommand(environment));
        all.put("published", () -> PublishedCommand.commandLine(environment));
        all.put("quota", () -> new QuotaCommand(environment));
        all.put("home", () -> new HomeCommand(environment));
        all.put("invite", () -> new InviteCommand(environment));
        all.put("backup", () -> new BackupCommand(environment));
        all.put("tunnel", () -> new TunnelCommand(environment));
        all.put("token", () -> new TokenCommand(environment));
        all.put("user", () -> UserCommand.commandLine(environment));
        // Reading one command's annotations takes 15 ms, so only the requested command is loaded.
        if (arguments.length > 0 && all.containsKey(arguments[0])) all.keySet().retainAll(Set.of(arguments[0]));
        return buildCommandLine(environment, all).execute(arguments);
    }

    private static CommandLine buildCommandLine(
            CommandEnvironment environment, Map<String, Supplier<Object>> commands) {
        CommandLine line = new CommandLine(new CarrelCommand(environment));
        commands.forEach((name, command) -> line.addSubcommand(name, command.get()));
        for (CommandLine command : line.getSubcommands().values()) configureHelp(command);
        CommandGroups.apply(line);
        line.setOut(new PrintWriter(environment.out(), true));
        line.setErr(new PrintWriter(environment.err(), true));
        line.setColorScheme(CommandLine.Help.defaultColorScheme(
                environment.colours() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF));
        line.setParameterExceptionHandler((error, arguments) -> handleUsageError(error, environment));
        line.setExecutionExceptionHandler((thrown, command, parsed) -> handleFailure(thrown, command, environment));
        return line;
    }

    @Override
    public void run() {
        spec.commandLine().usage(environment.out());
    }

    private static void configureHelp(CommandLine command) {
        command.getCommandSpec().mixinStandardHelpOptions(true);
        command.getCommandSpec()
                .usageMessage()
                .description(paragraphs(command.getCommandSpec().usageMessage().description()));
        command.getCommandSpec().usageMessage().exitCodeListHeading("%nExit codes:%n");
        command.getCommandSpec().usageMessage().exitCodeList(ExitCode.list());
        command.getCommandSpec().versionProvider(new Version());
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
