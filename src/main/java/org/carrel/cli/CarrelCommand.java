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

/// `carrel`: the root of the command line. `main` adds the commands that need more than the REST interface.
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

    /// @param more  commands of other rooms by name, each with `@Command`
    /// @param words of the command line
    /// @return the exit code
    public static int execute(CommandEnvironment environment, Map<String, Supplier<Object>> more, String... words) {
        Map<String, Supplier<Object>> all = new LinkedHashMap<>(more);
        all.put("apps", () -> new AppsCommand(environment));
        all.put("start", () -> new StartCommand(environment));
        all.put("sessions", () -> new SessionsCommand(environment));
        all.put("logs", () -> new LogsCommand(environment));
        all.put("stop", () -> new StopCommand(environment));
        all.put("nodes", () -> new NodesCommand(environment));
        all.put("drain", () -> new DrainCommand.On(environment));
        all.put("undrain", () -> new DrainCommand.Off(environment));
        all.put("notice", () -> new NoticeCommand(environment));
        all.put("launch", () -> new LaunchCommand(environment));
        all.put("meta", () -> new MetaCommand(environment));
        all.put("pools", () -> new PoolsCommand(environment));
        all.put("pool", () -> PoolCommand.line(environment));
        all.put("ledger", () -> new LedgerCommand(environment));
        all.put("rserve", () -> new RserveCommand(environment));
        all.put("forget", () -> new ForgetCommand(environment));
        all.put("extend", () -> new ExtendCommand(environment));
        all.put("share", () -> new ShareCommand(environment));
        all.put("publish", () -> new PublishCommand(environment));
        all.put("published", () -> PublishedCommand.line(environment));
        all.put("quota", () -> new QuotaCommand(environment));
        all.put("home", () -> new HomeCommand(environment));
        all.put("invite", () -> new InviteCommand(environment));
        all.put("backup", () -> new BackupCommand(environment));
        all.put("tunnel", () -> new TunnelCommand(environment));
        all.put("token", () -> new TokenCommand(environment));
        all.put("user", () -> UserCommand.line(environment));
        // reading a command's annotations takes 15 ms, so only the one that is named first is read
        if (words.length > 0 && all.containsKey(words[0])) all.keySet().retainAll(Set.of(words[0]));
        return line(environment, all).execute(words);
    }

    private static CommandLine line(CommandEnvironment environment, Map<String, Supplier<Object>> commands) {
        CommandLine line = new CommandLine(new CarrelCommand(environment));
        commands.forEach((name, command) -> line.addSubcommand(name, command.get()));
        for (CommandLine command : line.getSubcommands().values()) describe(command);
        CommandGroups.apply(line);
        line.setOut(new PrintWriter(environment.out(), true));
        line.setErr(new PrintWriter(environment.err(), true));
        line.setColorScheme(CommandLine.Help.defaultColorScheme(
                environment.colours() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF));
        line.setParameterExceptionHandler((wrong, arguments) -> misused(wrong, environment));
        line.setExecutionExceptionHandler((thrown, command, parsed) -> failed(thrown, command, environment));
        return line;
    }

    @Override
    public void run() {
        spec.commandLine().usage(environment.out());
    }

    private static void describe(CommandLine command) {
        command.getCommandSpec().mixinStandardHelpOptions(true);
        command.getCommandSpec()
                .usageMessage()
                .description(paragraphs(command.getCommandSpec().usageMessage().description()));
        command.getCommandSpec().usageMessage().exitCodeListHeading("%nExit codes:%n");
        command.getCommandSpec().usageMessage().exitCodeList(Exit.list());
        command.getCommandSpec().versionProvider(new Version());
        command.getSubcommands().values().forEach(CarrelCommand::describe);
    }

    /// Lines that end within a sentence are joined with the next: lists of commands show the first one alone.
    static String[] paragraphs(String... lines) {
        List<String> joined = new ArrayList<>();
        boolean goesOn = false;
        for (String line : lines) {
            if (goesOn && !line.startsWith(" ")) joined.add(joined.removeLast() + " " + line);
            else joined.add(line);
            goesOn = !line.startsWith(" ") && !line.matches("(?s).*[.:]");
        }
        return joined.toArray(String[]::new);
    }

    private static int misused(CommandLine.ParameterException wrong, CommandEnvironment environment) {
        String name = wrong.getCommandLine().getCommandSpec().qualifiedName();
        environment.err().println(wrong.getMessage());
        CommandLine.UnmatchedArgumentException.printSuggestions(wrong, environment.err());
        environment.err().println("Try: " + name + " --help");
        return Exit.USAGE.code();
    }

    private static int failed(Exception thrown, CommandLine command, CommandEnvironment environment) {
        environment.err().println(ErrorSentences.of(thrown, asked(command, environment)));
        if (environment
                .variable("CARREL_LOG_LEVEL")
                .filter("debug"::equalsIgnoreCase)
                .isPresent()) thrown.printStackTrace(environment.err());
        return Exit.of(thrown).code();
    }

    private static ErrorSentences.Asked asked(CommandLine command, CommandEnvironment environment) {
        for (CommandSpec mixin : command.getCommandSpec().mixins().values())
            if (mixin.userObject() instanceof ServerOptions serverOptions) return serverOptions.asked(environment);
        return new ErrorSentences.Asked("the configured address", Optional.empty(), "carrel token --save");
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"carrel " + ProgramVersion.current()};
        }
    }
}
