package org.carrel.feature.pools.cli;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.CommandWithSubcommands;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.feature.pools.web.PoolInfo;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.pools.web.PoolSizeRequest;
import org.carrel.feature.pools.web.RetireRequest;
import org.carrel.feature.pools.web.SlotInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel pool`, whose subcommands resize, drain and undrain a pool, and retire its machines.
@Command(
        name = "pool",
        description = {"Manage a pool of cloud instances.", "To list the pools, run `carrel pools`."},
        subcommands = {
            PoolCommand.Resize.class,
            PoolCommand.Drain.class,
            PoolCommand.Undrain.class,
            PoolCommand.Retire.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Example:",
            "  carrel pool resize rstudio --min-free 3 --max 10",
            "",
            "For help on a command, run: carrel pool COMMAND --help"
        })
public final class PoolCommand extends CommandWithSubcommands {

    static String path(String pool) throws CommandException {
        if (!pool.matches("[a-z0-9][a-z0-9-]{0,63}"))
            throw new CommandException(ExitCode.USAGE, "\"" + Formatting.clean(pool) + "\" is not a valid pool name.");
        return PoolResources.POOLS + "/" + pool;
    }

    /// The base class of the subcommands that change a pool.
    abstract static class Change extends ApiCommand {

        @Parameters(index = "0", paramLabel = "POOL", description = "Name of the pool, as shown by `carrel pools`.")
        String name = "";

        @Override
        public Integer call() throws IOException, CommandException {
            String path = path(name);
            ApiClient client = client();
            PoolInfo now = sendRequest(client, path);
            if (server.json) printJson(now);
            else println(Formatting.clean(successMessage(now)));
            return ExitCode.OK.code();
        }

        abstract PoolInfo sendRequest(ApiClient client, String path) throws IOException, CommandException;

        abstract String successMessage(PoolInfo now);
    }

    @Command(
            name = "resize",
            description = {
                "Change the number of machines in a pool.",
                "The new size persists across restarts. The size applies"
                        + " until you change the pool's size in the settings file."
            },
            footer = {
                "",
                "Example:",
                "  carrel pool resize rstudio --min-free 3 --max 10",
                "",
                "Shrinking a pool terminates only unused machines. No user loses a machine."
            })
    static final class Resize extends Change {
        @Option(
                names = "--min-free",
                paramLabel = "N",
                description = "Number of free machines to keep ready for users (default: unchanged).")
        Optional<Integer> minFree = Optional.empty();

        @Option(
                names = "--max",
                paramLabel = "N",
                description = "Maximum number of machines, from 1 to 1000 (default: unchanged).")
        Optional<Integer> max = Optional.empty();

        @Override
        PoolInfo sendRequest(ApiClient client, String path) throws IOException, CommandException {
            if (minFree.isEmpty() && max.isEmpty())
                throw new CommandException(ExitCode.USAGE, "Specify --min-free, --max, or both.");
            return client.post(
                    path + "/resize", new PoolSizeRequest(minFree.orElse(null), max.orElse(null)), PoolInfo.class);
        }

        @Override
        String successMessage(PoolInfo now) {
            return now.name() + " now keeps " + now.minFree() + " free machines ready and has a maximum of " + now.max()
                    + " machines.";
        }
    }

    @Command(
            name = "drain",
            description = "Stop assigning a pool's machines to users. Each"
                    + " machine is terminated when it is no longer in use.",
            footer = {"", "Example:", "  carrel pool drain rstudio"})
    static final class Drain extends Change {

        @Override
        PoolInfo sendRequest(ApiClient client, String path) throws IOException {
            return client.post(path + "/drain", Map.of(), PoolInfo.class);
        }

        @Override
        String successMessage(PoolInfo now) {
            return "Pool " + now.name() + " is draining and no longer assigns machines to users. Machines in use: "
                    + now.assigned() + ". To stop draining, run: carrel pool undrain " + now.name();
        }
    }

    @Command(
            name = "undrain",
            description = "Resume assigning a drained pool's machines to users.",
            footer = {"", "Example:", "  carrel pool undrain rstudio"})
    static final class Undrain extends Change {

        @Override
        PoolInfo sendRequest(ApiClient client, String path) throws IOException {
            return client.post(path + "/undrain", Map.of(), PoolInfo.class);
        }

        @Override
        String successMessage(PoolInfo now) {
            return "Pool " + now.name() + " assigns machines to users again.";
        }
    }

    @Command(
            name = "retire",
            description = "Stop assigning a specific machine to users. The"
                    + " machine is terminated when it is no longer in use.",
            footer = {"", "Example:", "  carrel pool retire rstudio 3", "  carrel pool retire rstudio i-0abc --now"})
    static final class Retire extends Change {
        @Parameters(index = "1", paramLabel = "MACHINE", description = "Slot number or instance ID of the machine.")
        String machine = "";

        @Option(
                names = "--now",
                description = "Terminate the machine immediately, even if it is in use. Unsaved work is lost.")
        boolean now;

        @Option(names = "--yes", description = "Skip the confirmation prompt.")
        boolean yes;

        @Override
        PoolInfo sendRequest(ApiClient client, String path) throws IOException, CommandException {
            SlotInfo slot = client.get(path, PoolInfo.class).slots().stream()
                    .filter(one -> machine.equals(Integer.toString(one.number())) || machine.equals(one.machine()))
                    .findFirst()
                    .orElseThrow(() -> new CommandException(
                            ExitCode.NOT_FOUND,
                            "Machine \"" + Formatting.clean(machine)
                                    + "\" not found in this pool. To list the machines, run: carrel pools " + name));
            if (now && slot.user() != null && !yes && !confirm(slot.user()))
                throw new CommandException(
                        ExitCode.FAILED, "The machine was not terminated. To skip the confirmation prompt, use --yes.");
            return client.post(path + "/slots/" + slot.number() + "/retire", new RetireRequest(now), PoolInfo.class);
        }

        /// Asks the user to confirm the termination. Scripts cannot be prompted, and must pass `--yes`.
        private boolean confirm(String user) {
            String question = "This machine is assigned to " + Formatting.clean(user)
                    + ". Terminate it now? Unsaved work will be lost. [y/N] ";
            return environment().confirm(question);
        }

        @Override
        String successMessage(PoolInfo pool) {
            return now
                    ? "The machine is being terminated."
                    : "The machine will not be assigned to users again. It"
                            + " will be terminated when it is no longer in use.";
        }
    }
}
