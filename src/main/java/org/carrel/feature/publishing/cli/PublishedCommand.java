package org.carrel.feature.publishing.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.base.json.Items;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.cli.ServerOptions;
import org.carrel.config.detection.BundleKind;
import org.carrel.feature.publishing.web.PublishedDeployment;
import org.carrel.feature.publishing.web.PublishedDeploymentRequest;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.carrel.feature.publishing.web.PublishedPermissions;
import org.carrel.feature.publishing.web.PublishedPermissionsRequest;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.feature.publishing.web.PublishedSummary;
import org.carrel.feature.publishing.web.PublishedVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel published` and its subcommands, which list and manage published apps.
@Command(
        name = "published",
        description = {"List and manage your published apps.", "Administrators see the published apps of all users."},
        subcommands = {
            PublishedCommand.Versions.class,
            PublishedCommand.Use.class,
            PublishedCommand.Back.class,
            DownloadSubcommand.class,
            DetailsSubcommand.class,
            MemorySubcommand.class,
            OptionsSubcommand.class,
            ProcessesSubcommand.class,
            VisitsSubcommand.class,
            ScheduleSubcommand.class,
            RunSubcommand.class,
            RunsSubcommand.class,
            RunLogSubcommand.class,
            DeleteOutputSubcommand.class,
            PublishedCommand.Allow.class,
            PublishedCommand.Disallow.class,
            PublishedCommand.Delete.class,
        },
        synopsisSubcommandLabel = "[COMMAND]",
        footer = {
            "",
            "Example:",
            "  carrel published",
            "  carrel published back tides",
            "",
            "For help on a command, run: carrel published COMMAND --help"
        })
public final class PublishedCommand extends ApiCommand {
    @Override
    public Integer call() throws IOException {
        List<PublishedSummary> apps =
                server.publishingClient(environment()).list(PublishedResources.PUBLISHED, PublishedSummary.class);
        if (server.json) printJson(new Items<>(apps));
        else if (apps.isEmpty()) println("You have no published apps. To publish one, run: carrel publish DIRECTORY");
        else
            Formatting.table(
                            List.of("APP", "TITLE", "LIVE", "CHANGED", "OWNERS", "OPEN TO", "LAST RUN FAILED"),
                            apps.stream().map(this::row).toList(),
                            false)
                    .forEach(environment().out()::println);
        return ExitCode.OK.code();
    }

    ServerOptions serverOptions() {
        return server;
    }

    private List<String> row(PublishedSummary app) {
        return List.of(
                app.app(),
                app.title(),
                Objects.toString(app.live(), "-") + (app.building() ? " (building)" : ""),
                Formatting.ago(app.changed(), now()),
                String.join(", ", app.permissions().owners()),
                audience(app.permissions())
                        + (app.heldBack() ? " (once an administrator marks the app as trusted)" : ""),
                app.runFailedAt() == null ? "-" : Formatting.ago(app.runFailedAt(), now()));
    }

    /// Fetches a published app from the server.
    /// @param app the app's name in the catalog, or its GUID
    static PublishedInfo find(ApiClient client, String app) throws IOException, CommandException {
        if (!app.matches("[A-Za-z0-9_-]{1,64}"))
            throw new CommandException(
                    ExitCode.USAGE,
                    "\"" + Formatting.clean(app)
                            + "\" is not a valid app name. Use a name from the APP column of \"carrel published\".");
        return client.get(PublishedResources.PUBLISHED + "/" + app, PublishedInfo.class);
    }

    /// Documents, pins and the outputs of scripts are served without a session.
    private static boolean hasSessions(PublishedInfo app) {
        return app.versions().stream().anyMatch(it -> !it.kind().matches(".*(static|script)"));
    }

    static boolean isOwnersOnly(PublishedPermissions permissions) {
        return !Boolean.TRUE.equals(permissions.visitors())
                && !permissions.everybody()
                && permissions.users().isEmpty()
                && permissions.groups().isEmpty();
    }

    private static String audience(PublishedPermissions permissions) {
        if (Boolean.TRUE.equals(permissions.visitors())) return "anyone, without signing in";
        if (permissions.everybody()) return "all signed-in users";
        if (isOwnersOnly(permissions)) return "owners only";
        List<String> names = new ArrayList<>(permissions.users());
        permissions.groups().forEach(group -> names.add("group " + group));
        return String.join(", ", names);
    }

    @Command(
            name = "versions",
            description = "List the versions of an app, newest first.",
            footer = {"", "Example:", "  carrel published versions tides"})
    static final class Versions extends AppSubcommand<PublishedInfo> {
        @Override
        PublishedInfo execute(ApiClient client, PublishedInfo app) {
            return app;
        }

        @Override
        List<String> outputLines(PublishedInfo updated) {
            return Formatting.table(
                    List.of("VERSION", "STATE", "KIND", "BY", "UPLOADED", "SIZE", "PREVIEW"),
                    updated.versions().stream().map(this::row).toList(),
                    false);
        }

        private List<String> row(PublishedVersion version) {
            return List.of(
                    Integer.toString(version.number()),
                    version.live() ? "live" : version.state(),
                    BundleKind.optionNameFor(version.kind()),
                    version.by(),
                    Formatting.ago(version.at(), now()),
                    Formatting.bytes(version.bytes()),
                    Objects.toString(version.previewUrl(), "-"));
        }
    }

    /// The base class of the subcommands that make a version live.
    abstract static class SwitchVersion extends AppSubcommand<PublishedInfo> {
        abstract int version(PublishedInfo app) throws CommandException;

        @Override
        PublishedInfo execute(ApiClient client, PublishedInfo app)
                throws IOException, CommandException, InterruptedException {
            PublishedDeployment deployment = client.post(
                    path(app) + "/deployments",
                    new PublishedDeploymentRequest(version(app), false),
                    PublishedDeployment.class);
            if (!deployment.state().equals(PublishedDeployment.SUCCEEDED))
                new ConnectApiClient(client)
                        .await(deployment.id(), environment().err()::println);
            return find(client, app.guid());
        }

        @Override
        List<String> outputLines(PublishedInfo updated) {
            if (!hasSessions(updated))
                return List.of("Readers of " + updated.app() + " now use version " + updated.live() + ".");
            return List.of("New sessions of " + updated.app() + " use version " + updated.live()
                    + ". Running sessions keep their current version.");
        }
    }

    @Command(
            name = "use",
            description = "Make a version live, building it first if necessary.",
            footer = {"", "Example:", "  carrel published use tides 3"})
    static final class Use extends SwitchVersion {
        @Parameters(
                index = "1",
                paramLabel = "VERSION",
                description = "Version number, as shown by `carrel published versions`.")
        int number;

        @Override
        int version(PublishedInfo app) {
            return number;
        }
    }

    @Command(
            name = "back",
            description = {
                "Roll back to the previous live version.",
                "The rollback takes effect immediately. To undo the rollback, run the command again."
            },
            footer = {"", "Example:", "  carrel published back tides"})
    static final class Back extends SwitchVersion {
        @Override
        int version(PublishedInfo app) throws CommandException {
            Integer former = app.former();
            if (former != null) return former;
            throw new CommandException(
                    ExitCode.FAILED,
                    "There is no previous live version to roll back to. To"
                            + " list the versions, run: carrel published versions " + name);
        }
    }

    /// The base class of the subcommands that change an app's owners or the users who can open it.
    abstract static class ChangePermissions extends AppSubcommand<PublishedInfo> {
        @Parameters(
                index = "1..*",
                paramLabel = "USER",
                description = "Names of the users who should gain or lose access to the app.")
        List<String> users = new ArrayList<>();

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                split = ",",
                description = "Change access for the members of this group.")
        List<String> groups = new ArrayList<>();

        @Option(names = "--everybody", description = "Change access for all signed-in users.")
        boolean everybody;

        @Option(names = "--visitors", description = "Change access for anyone, including people without an account.")
        boolean visitors;

        @Option(
                names = "--owner",
                paramLabel = "USER",
                split = ",",
                description = "Add or remove this user as an owner of the app. Owners can deploy and modify the app.")
        List<String> owners = new ArrayList<>();

        abstract List<String> applyChange(List<String> old, List<String> names) throws CommandException;

        abstract boolean allows();

        @Override
        PublishedInfo execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
            if (users.isEmpty() && groups.isEmpty() && owners.isEmpty() && !everybody && !visitors)
                throw new CommandException(
                        ExitCode.USAGE,
                        "Specify at least one user, or use --group, --owner, --everybody or --visitors.");
            PublishedPermissions old = app.permissions();
            return client.post(
                    path(app) + "/permissions",
                    new PublishedPermissionsRequest(
                            owners.isEmpty() ? null : applyChange(old.owners(), owners),
                            everybody ? allows() : null,
                            users.isEmpty() ? null : applyChange(old.users(), users),
                            groups.isEmpty() ? null : applyChange(old.groups(), groups),
                            visitors ? allows() : null),
                    PublishedInfo.class);
        }

        @Override
        List<String> outputLines(PublishedInfo updated) {
            List<String> lines = new ArrayList<>();
            lines.add("Owners:  " + String.join(", ", updated.permissions().owners()));
            lines.add("Open to: " + audience(updated.permissions()));
            if (updated.heldBack())
                lines.add("Other users cannot open this app until an administrator marks it as trusted. The app"
                        + " shares the portal's host name and port, so it could use the portal with those users'"
                        + " permissions.");
            if (updated.warnings() != null) updated.warnings().forEach(it -> lines.add("Warning: " + it));
            return lines;
        }
    }

    @Command(
            name = "allow",
            description = "Give users access to an app, or add owners.",
            footer = {
                "",
                "Example:",
                "  carrel published allow tides ben --group lab",
                "  carrel published allow tides --owner eva"
            })
    static final class Allow extends ChangePermissions {
        @Override
        List<String> applyChange(List<String> old, List<String> names) {
            return Stream.concat(old.stream(), names.stream()).distinct().toList();
        }

        @Override
        boolean allows() {
            return true;
        }
    }

    @Command(
            name = "disallow",
            description = "Remove users' access to an app, or remove owners.",
            footer = {"", "Example:", "  carrel published disallow tides --everybody"})
    static final class Disallow extends ChangePermissions {
        /// Fails if a name is not in the current list, so that a typo does not look like a successful removal
        /// of access.
        @Override
        List<String> applyChange(List<String> old, List<String> names) throws CommandException {
            for (String one : names)
                if (!old.contains(one))
                    throw new CommandException(
                            ExitCode.NOT_FOUND,
                            "\"" + Formatting.clean(one)
                                    + "\" does not have the permission that you tried to remove. Nothing was"
                                    + " changed. To see the current permissions, run: carrel published");
            return old.stream().filter(one -> !names.contains(one)).toList();
        }

        @Override
        boolean allows() {
            return false;
        }
    }

    @Command(
            name = "delete",
            description =
                    "Stop an app's sessions and permanently delete the app, including its versions and variables.",
            footer = {"", "Example:", "  carrel published delete tides"})
    static final class Delete extends AppSubcommand<PublishedInfo> {
        @Option(names = "--yes", description = "Skip the confirmation prompt.")
        boolean yes;

        @Override
        PublishedInfo execute(ApiClient client, PublishedInfo app) throws IOException, CommandException {
            String question = "Delete \"" + app.title() + "\" with all its versions"
                    + (hasSessions(app) ? ", and stop its sessions" : "") + "? [y/N] ";
            if (!yes && !environment().confirm(Formatting.clean(question)))
                throw new CommandException(
                        ExitCode.FAILED, "The app was not deleted. To skip the confirmation prompt, use --yes.");
            client.delete(path(app));
            return app;
        }

        @Override
        List<String> outputLines(PublishedInfo updated) {
            return List.of("Deleted " + updated.app() + ".");
        }
    }
}
