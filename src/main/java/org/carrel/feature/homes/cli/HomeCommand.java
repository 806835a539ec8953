package org.carrel.feature.homes.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.TimeUnit;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.BatchClient;
import org.carrel.base.json.Json;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.homes.web.HomeInfo;
import org.carrel.feature.homes.web.HomeList;
import org.carrel.feature.homes.web.HomeMoveRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel home`, which shows, moves and restores home directories.
@Command(
        name = "home",
        preprocessor = HomeCommand.ImportAsName.class,
        description = {
            "Show, move or restore users' home directories.",
            "Use this command when the nodes do not share home directories."
                    + " `move` copies a home directory to another node and verifies the"
                    + " copy. The user's sessions then run on the new node.",
            "If a node has failed, `restore` switches a user to another"
                    + " node that has a replica of their home directory."
        },
        footer = {
            "",
            "Examples:",
            "  carrel home",
            "  carrel home ada",
            "  carrel home move ada n2",
            "  carrel home restore ada",
            "  carrel home restore --of n3",
            "",
            "After a move, the old node keeps its copy of the home"
                    + " directory and renames the copy to .aside.USER.TIME."
        })
public final class HomeCommand extends ApiCommand {

    @Option(
            names = "--of",
            paramLabel = "NODE",
            description = "Restore every home directory that is stored on NODE. Use only with `restore`.")
    Optional<String> sourceNode = Optional.empty();

    @Parameters(
            paramLabel = "[USER | move USER NODE | restore USER]",
            arity = "0..3",
            description = "Name of the user whose home directory you want to show, move or"
                    + " restore. Without arguments, the command lists all home directories.")
    List<String> arguments = List.of();

    @Option(
            names = "--without-files",
            description = "With `move`, give the user an empty home directory instead of copying"
                    + " their files. Use this option when the old node is permanently gone.")
    boolean withoutFiles;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    /// A user or a node can have the name `import`. That word selects the subcommand only if it comes first,
    /// and if something other than this command's own options follows.
    static final class ImportAsName implements IParameterPreprocessor {
        private static final String IMPORT = "import";

        @Override
        public boolean preprocess(Stack<String> stack, CommandSpec home, ArgSpec unused, Map<String, Object> info) {
            if (stack.contains(IMPORT) && !isImport(stack.reversed(), home)) home.removeSubcommand(IMPORT);
            return false;
        }

        private static boolean isImport(List<String> typed, CommandSpec home) {
            if (!typed.getFirst().equals(IMPORT)) return false;
            for (int index = 1; index < typed.size(); index++) {
                String argument = typed.get(index);
                if (argument.equals("--")) return index + 1 < typed.size();
                OptionSpec option = home.optionsMap().get(argument.split("=", 2)[0]);
                if (option == null || option.usageHelp()) return true;
                if (option.arity().min() > 0 && !argument.contains("=")) index++;
            }
            return false;
        }
    }

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        ApiClient client = client();

        if (arguments.size() == 1 && arguments.getFirst().equals("restore") && sourceNode.isPresent())
            return restore(client, homesOn(client, sourceNode.get()));
        if (sourceNode.isPresent())
            throw new CommandException(
                    ExitCode.USAGE, "--of can only be used like this: carrel home restore --of NODE");
        if (arguments.isEmpty()) return list(client);
        if (arguments.size() == 1) return show(client.get(path(arguments.getFirst()), HomeInfo.class));
        if (arguments.size() == 3 && arguments.getFirst().equals("move"))
            return move(client, arguments.get(1), arguments.get(2));
        if (arguments.size() == 2 && arguments.getFirst().equals("restore"))
            return restore(client, List.of(client.get(path(arguments.get(1)), HomeInfo.class)));
        throw new CommandException(
                ExitCode.USAGE,
                "Invalid arguments. Use one of: carrel home, carrel home USER,"
                        + " carrel home move USER NODE, carrel home restore USER");
    }

    private static String path(String user) throws CommandException {
        if (!user.matches("[a-z0-9_][a-z0-9_.@-]{0,63}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(user) + "\" is not a valid user name.");
        return ApiProtocol.HOMES + "/" + user;
    }

    private int list(ApiClient client) throws IOException {
        HomeList listed = client.get(ApiProtocol.HOMES, HomeList.class);
        for (String node : listed.silent())
            printlnError(Formatting.clean(node) + " is not responding. Replicas on that node are not listed.");
        List<HomeInfo> homes = listed.items();
        if (server.json) printJsonItems(homes);
        else if (homes.isEmpty())
            printlnError("No home directories to list. Either no user has one yet, or the nodes use shared storage.");
        else
            printTable(
                    List.of("USER", "NODE", "COPY"),
                    homes.stream()
                            .map(home -> List.of(
                                    Formatting.clean(home.user()),
                                    Formatting.clean(Objects.requireNonNullElse(home.node(), "-")),
                                    describeNewest(home).orElse("-")))
                            .toList());
        return ExitCode.OK.code();
    }

    private int show(HomeInfo home) {
        println(server.json ? Json.pretty(home) : describe(home));
        return ExitCode.OK.code();
    }

    private static String describe(HomeInfo home) {
        String user = Formatting.clean(home.user());
        if (home.node() == null) return user + " has no home directory yet, or the nodes use shared storage.";
        String replica =
                describeNewest(home).map(it -> ", with a replica on " + it).orElse("");
        String returned = home.returnedFrom() == null || home.returnedIn() == null
                ? ""
                : " The old node " + Formatting.clean(home.returnedFrom())
                        + " is back online. Some of its files differed from the restored"
                        + " files. The old node's versions are saved in the folder \""
                        + Formatting.clean(home.returnedIn()) + "\" in the home directory.";
        return "The home directory of " + user + " is on " + Formatting.clean(home.node()) + replica + "." + returned;
    }

    /// Describes the location and the age of the newest replica.
    private static Optional<String> describeNewest(HomeInfo home) {
        return Optional.ofNullable(home.replicas())
                .flatMap(some -> some.stream().findFirst())
                .map(Formatting::replica);
    }

    private static List<HomeInfo> homesOn(ApiClient client, String node) throws IOException {
        return client.list(ApiProtocol.HOMES, HomeInfo.class).stream()
                .filter(home -> node.equals(home.node()))
                .toList();
    }

    /// Restores each home from its replica. A failure is reported and does not stop the remaining homes.
    private int restore(ApiClient client, List<HomeInfo> homes) throws CommandException {
        for (HomeInfo home : homes)
            printlnError(Formatting.clean(home.user()) + ": "
                    + describeNewest(home)
                            .map(replica -> "replica on " + replica)
                            .orElse("no replica"));
        if (environment().terminal()
                && !yes
                && !environment().confirm("Restore from the replicas listed above? [y/N] "))
            throw new CommandException(ExitCode.FAILED, "Canceled. No home directory was restored.");
        List<HomeInfo> restored = new ArrayList<>();
        var batch = new BatchClient(client, ApiProtocol.BATCH, "POST", ApiProtocol.HOMES + "/{}/restore");
        try {
            batch.sendAll(
                    homes.stream().map(HomeInfo::user).toList(),
                    (owner, response) -> reportRestore(owner, response).ifPresent(restored::add));
        } catch (IOException failed) {
            printlnError(Formatting.clean("Could not restore all home directories: " + failed.getMessage()));
        }
        if (server.json) printJsonItems(restored);
        return restored.size() == homes.size() ? ExitCode.OK.code() : ExitCode.FAILED.code();
    }

    /// @return empty if the home was not restored
    private Optional<HomeInfo> reportRestore(String owner, BatchClient.RowResponse response) {
        try {
            HomeInfo home = Json.readResponse(response.body(), HomeInfo.class);
            if (!server.json)
                println("The home directory of " + Formatting.clean(home.user()) + " is now on "
                        + Formatting.clean(Objects.requireNonNullElse(home.node(), "-")) + ".");
            return Optional.of(home);
        } catch (IOException refused) {
            printlnError(Formatting.clean(owner + ": " + refused.getMessage()));
            return Optional.empty();
        }
    }

    private int move(ApiClient client, String user, String to)
            throws IOException, CommandException, InterruptedException {
        String question = "Give " + Formatting.clean(user) + " an empty home directory on node " + Formatting.clean(to)
                + " without copying their files? [y/N] ";
        if (withoutFiles && environment().terminal() && !yes && !environment().confirm(question))
            throw new CommandException(ExitCode.FAILED, "Canceled. The home directory was not moved.");
        HomeInfo home = client.post(path(user) + "/move", new HomeMoveRequest(to, !withoutFiles), HomeInfo.class);
        if (withoutFiles && !environment().terminal() && !yes)
            printlnError("The files of " + Formatting.clean(user) + " were not copied"
                    + (home.moveFrom() == null ? "" : " from " + Formatting.clean(home.moveFrom()))
                    + ", and the new home directory is empty. Use --yes to suppress this warning.");
        String lastProgress = "";
        while (state(home).equals("copying")) {
            String progress = "Copying: " + bytes(home) + ".";
            if (!progress.equals(lastProgress) && !server.json) printlnError(progress);
            lastProgress = progress;
            TimeUnit.MILLISECONDS.sleep(500);
            home = client.get(path(user), HomeInfo.class);
        }
        if (server.json) printJson(home);
        if (!state(home).equals("done"))
            throw new CommandException(
                    ExitCode.FAILED,
                    "The home directory was not moved: "
                            + Formatting.clean(
                                    Objects.requireNonNullElse(home.moveProblem(), "no reason was reported")));
        if (!server.json)
            println("The home directory of " + Formatting.clean(user) + " is now on " + Formatting.clean(to) + " ("
                    + bytes(home) + ").");
        return ExitCode.OK.code();
    }

    private static String state(HomeInfo home) throws CommandException {
        String state = home.moveState();
        if (state == null)
            throw new CommandException(
                    ExitCode.FAILED,
                    "Could not get the status of the home directory move. To check the result, run: carrel home "
                            + home.user());
        return state;
    }

    private static String bytes(HomeInfo home) {
        return Formatting.bytes(Objects.requireNonNullElse(home.moveBytes(), 0L));
    }
}
