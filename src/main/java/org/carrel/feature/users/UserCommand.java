package org.carrel.feature.users;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.BatchClient;
import org.carrel.api.PasswordRequest;
import org.carrel.base.json.Json;
import org.carrel.cli.ApiCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.CommandException;
import org.carrel.cli.CommandWithSubcommands;
import org.carrel.cli.ConsoleCommand;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;
import org.carrel.cli.TokenCommand;
import org.carrel.domain.user.UserId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel user` and its subcommands, which manage the user registry.
@Command(
        name = "user",
        description = {
            "Manage users.",
            "These commands change the user registry, which is shared by all"
                    + " nodes of the cluster. They do not edit the users file."
        },
        subcommands = {
            UserCommand.Listing.class,
            UserCommand.Add.class,
            UserImportCommand.class,
            UserLinksCommand.class,
            UserCommand.Invite.class,
            UserCommand.Groups.class,
            UserCommand.Password.class,
            UserCommand.SignOut.class,
            UserCommand.Disable.class,
            UserCommand.Enable.class,
            UserCommand.Remove.class,
            UserCommand.HandOver.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Example:",
            "  carrel user add ada --group stats",
            "  carrel user import class.csv",
            "",
            "For help on a command, run: carrel user COMMAND --help"
        })
public final class UserCommand extends CommandWithSubcommands {
    private static String path(String user) throws CommandException {
        requireValid(user);
        return ApiProtocol.USERS + "/" + user;
    }

    private static void requireValid(String user) throws CommandException {
        if (!user.matches("[a-z0-9_][a-z0-9_.@-]{0,63}"))
            throw new CommandException(
                    ExitCode.USAGE,
                    "\"" + Formatting.clean(user) + "\" is not a valid user name. Use 1 to 64 characters"
                            + " (`a-z 0-9 _ . @ -`), starting with a letter or a digit.");
    }

    /// Reads a new password. On a terminal, the user must type the password twice. From a pipe, the password is
    /// read once.
    private static String promptNewPassword(CommandEnvironment environment, String account) throws CommandException {
        var prompt = environment.promptSecret();
        String password = prompt.apply("New password for " + account + ": ").orElse("");
        boolean isSame = !environment.terminal()
                || prompt.apply("Confirm new password: ").orElse("").equals(password);
        if (!isSame) throw new CommandException(ExitCode.USAGE, "The passwords do not match. Nothing was changed.");
        return password;
    }

    @Command(
            name = "list",
            description = "List all users, including disabled users.",
            footer = {"", "Example:", "  carrel user list"})
    static final class Listing extends ApiCommand {
        @Override
        public Integer call() throws IOException {
            List<UserInfo> users = client().list(ApiProtocol.USERS, UserInfo.class);
            if (server.json) printJsonItems(users);
            else
                printTable(
                        List.of("USER", "STATE", "FROM", "GROUPS", "LAST SEEN", "NAME"),
                        users.stream().map(this::row).toList());
            return ExitCode.OK.code();
        }

        private List<String> row(UserInfo user) {
            String seen = user.seen() == null ? "" : Formatting.ago(user.seen(), now());
            return List.of(
                    user.user(),
                    user.state(),
                    user.from(),
                    String.join(",", user.groups()),
                    seen,
                    Objects.requireNonNullElse(user.name(), ""));
        }
    }

    /// The base class of the subcommands that modify users and therefore require the caller's password.
    abstract static class Change extends ConsoleCommand {
        @Mixin
        PasswordAuthOptions server = new PasswordAuthOptions();

        /// Prints the response as JSON if `--json` is set, and the human-readable message otherwise.
        void printResult(Object response, String message) {
            println(server.options.json ? Json.pretty(response) : Formatting.clean(message));
        }

        void printInvitation(UserInvitation invitation, String summary) {
            if (server.options.json) printJson(invitation);
            else if (invitation.link() == null) println(summary + ".");
            else {
                println(invitation.link());
                printlnError(summary + ". Send this link to "
                        + invitation.user().user()
                        + " so that they can set a password. The link expires at " + invitation.expires()
                        + ". Anyone who has the link can sign in as this user.");
            }
        }

        <T> T send(PasswordAuthOptions.Request<T> request) throws IOException, CommandException {
            return server.send(environment(), true, request);
        }
    }

    /// The base class of the subcommands that modify a single user.
    abstract static class SingleUserChange extends Change {
        @Parameters(index = "0", paramLabel = "USER", description = "User name, as shown by `carrel user list`.")
        String user = "";
    }

    @Command(
            name = "add",
            description = "Add a user and print a link for setting their password.",
            footer = {"", "Example:", "  carrel user add ada --group stats", "  carrel user add ada --password"})
    static final class Add extends SingleUserChange {
        @Option(
                names = "--group",
                paramLabel = "GROUP",
                split = ",",
                description = "Add the user to this group. Can be repeated.")
        List<String> groups = List.of();

        @Option(
                names = "--password",
                description = "Set the password now instead of printing a link. The"
                        + " password is read from the prompt or from standard input.")
        boolean password;

        @Override
        public Integer call() throws IOException, CommandException {
            path(user);
            String chosen = password ? promptNewPassword(environment(), user) : null;
            UserInvitation invitation = send(client ->
                    client.post(ApiProtocol.USERS, new NewUserRequest(user, groups, chosen), UserInvitation.class));
            printInvitation(invitation, "Added " + user);
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "invite",
            description = {
                "Create a password reset link for a user, or a sign-up link for a class of students.",
                "With --group, anyone who has the link can create an account in"
                        + " that group. Use --places to limit the size of the group.",
                "To revoke all existing sign-up links for a group, use --group together with --end."
            },
            footer = {
                "",
                "Example:",
                "  carrel user invite ada",
                "  carrel user invite --group stats --places 30 --expires 14d",
                "  carrel user invite --group stats --end"
            })
    static final class Invite extends Change {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "USER",
                description = "User who needs to set a new password.")
        String user = "";

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description = "Create a sign-up link that adds new users to this group.")
        String group = "";

        @Option(
                names = "--places",
                paramLabel = "N",
                description = "Maximum number of members in the group, from 1 to 1000.")
        int maxMembers;

        @Option(
                names = "--expires",
                paramLabel = "TIME",
                description = "Lifetime of the sign-up link, such as 12h or 30d (default: 7d).")
        Optional<String> expires = Optional.empty();

        @Option(names = "--end", description = "Revoke all existing sign-up links for the group.")
        boolean end;

        @Override
        public Integer call() throws IOException, CommandException {
            if (user.isEmpty() == group.isEmpty())
                throw new CommandException(ExitCode.USAGE, "Specify either a user name, or --group with --places.");
            if (end) return revokeLinks();
            if (group.isEmpty()) {
                String path = path(user) + "/invitation";
                printInvitation(
                        send(client -> client.post(path, Map.of(), UserInvitation.class)),
                        "The old password stays valid until the link is used");
                return ExitCode.OK.code();
            }
            if (maxMembers < 1)
                throw new CommandException(
                        ExitCode.USAGE, "Specify the maximum size of the group with --places, such as --places 30.");
            OpenInvitationRequest request = new OpenInvitationRequest(
                    group, maxMembers, expires.map(TokenCommand::parseSeconds).orElse(null));
            OpenInvitation invitation =
                    send(client -> client.post(UserResources.OPEN_INVITATIONS, request, OpenInvitation.class));
            printResult(invitation, invitation.link());
            if (!server.options.json)
                printlnError("Anyone who has this link can create an account in the group " + group
                        + ". The link expires at " + invitation.expires() + ", or as soon as the group has "
                        + maxMembers
                        + " members.");
            return ExitCode.OK.code();
        }

        private int revokeLinks() throws IOException, CommandException {
            if (!group.matches("[a-zA-Z0-9_][a-zA-Z0-9_.@-]{0,63}"))
                throw new CommandException(
                        ExitCode.USAGE, "--end requires a valid group name, such as --group stats --end.");
            send(client -> {
                client.delete(UserResources.OPEN_INVITATIONS + "/" + group);
                return group;
            });
            printResult(Map.of(), "Revoked all existing sign-up links for the group " + group + ".");
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "groups",
            description = "Show or change the groups of a user.",
            footer = {"", "Example:", "  carrel user groups ada", "  carrel user groups ada --add stats --remove old"})
    static final class Groups extends SingleUserChange {
        @Option(
                names = "--add",
                paramLabel = "GROUP",
                split = ",",
                description = "Add the user to this group. Can be repeated.")
        List<String> add = List.of();

        @Option(
                names = "--remove",
                paramLabel = "GROUP",
                split = ",",
                description = "Remove the user from this group. Can be repeated.")
        List<String> remove = List.of();

        @Override
        public Integer call() throws IOException, CommandException {
            String path = path(user) + "/groups";
            UserInfo current = findUser(server.options.client(environment()));
            if (!add.isEmpty() || !remove.isEmpty()) {
                GroupsRequest request = new GroupsRequest(add, remove);
                current = send(client -> client.post(path, request, UserInfo.class));
            }
            printResult(
                    current,
                    current.groups().isEmpty() ? user + " is not in any group." : String.join(",", current.groups()));
            return ExitCode.OK.code();
        }

        private UserInfo findUser(ApiClient client) throws IOException, CommandException {
            return client.list(ApiProtocol.USERS, UserInfo.class).stream()
                    // A student number is stored with a leading underscore.
                    .filter(it -> it.user().equals(user.replaceFirst("^[0-9]", "_$0")))
                    .findFirst()
                    .orElseThrow(() -> new CommandException(
                            ExitCode.NOT_FOUND,
                            "User " + user + " not found. To list the users, run: carrel user list"));
        }
    }

    @Command(
            name = "password",
            description = "Change your own password, or another user's password (administrators only).",
            footer = {"", "Example:", "  carrel user password", "  carrel user password ada"})
    static final class Password extends Change {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "USER",
                description = "User whose password you want to change (default: yourself).")
        String user = "";

        @Override
        public Integer call() throws IOException, CommandException {
            if (user.isEmpty()) {
                server.send(environment(), false, client -> {
                    client.post(
                            ApiProtocol.OWN_PASSWORD,
                            new PasswordRequest(promptNewPassword(environment(), "your account")));
                    return user;
                });
                printResult(
                        Map.of(),
                        "Changed your password. Browsers that signed in with the old password are now signed out.");
                return ExitCode.OK.code();
            }
            String path = path(user) + "/password";
            UserInfo current = send(client ->
                    client.post(path, new PasswordRequest(promptNewPassword(environment(), user)), UserInfo.class));
            printResult(current, "Changed the password. " + user + " is now signed out of all browsers.");
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "sign-out",
            description = "Sign a user out of all browsers. The user's API"
                    + " tokens and running app sessions are not affected.",
            footer = {"", "Example:", "  carrel user sign-out ada"})
    static final class SignOut extends SingleUserChange {
        @Override
        public Integer call() throws IOException, CommandException {
            String path = path(user) + "/sign-out";
            send(client -> {
                client.post(path, Map.of());
                return user;
            });
            printResult(Map.of("signedOut", user), user + " is now signed out of all browsers.");
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "disable",
            description = "Disable a user immediately. The user's app sessions keep running.",
            footer = {"", "Example:", "  carrel user disable ada"})
    static final class Disable extends SingleUserChange {
        @Override
        public Integer call() throws IOException, CommandException {
            String path = path(user) + "/disable";
            printResult(
                    send(client -> client.post(path, Map.of(), UserInfo.class)),
                    user + " is now disabled. To undo this, run: carrel user enable " + user);
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "enable",
            description = "Enable a disabled user.",
            footer = {"", "Example:", "  carrel user enable ada"})
    static final class Enable extends SingleUserChange {
        @Override
        public Integer call() throws IOException, CommandException {
            String path = path(user) + "/enable";
            printResult(
                    send(client -> client.post(path, Map.of(), UserInfo.class)),
                    user + " is now enabled and can sign in again.");
            return ExitCode.OK.code();
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove users.",
                "A removed user's sessions are stopped, and their files are moved to a"
                        + " separate directory. A new user with the same name does not inherit"
                        + " the files or apps unless you run `carrel user hand-over`.",
                "In scripts, --yes is required."
            },
            footer = {"", "Example:", "  carrel user remove ada"})
    static final class Remove extends Change {
        @Parameters(arity = "1..*", paramLabel = "USER", description = "User names, as shown by `carrel user list`.")
        List<String> users = List.of();

        @Option(names = "--yes", description = "Skip the confirmation prompt.")
        boolean yes;

        @Override
        public Integer call() throws IOException, CommandException {
            for (String user : users) requireValid(user);
            String names = String.join(", ", users);
            if (!yes && !environment().confirm("Remove " + names + "? Removed users can no longer sign in. [y/N] "))
                throw new CommandException(
                        ExitCode.FAILED, "No users were removed. To skip the confirmation prompt, use --yes.");
            List<String> removed = new ArrayList<>();
            try {
                send(client -> {
                    new BatchClient(client, ApiProtocol.PASSWORD_BATCH, "DELETE", ApiProtocol.USERS + "/{}")
                            .sendUntilFailure(users, removed::add);
                    return users;
                });
            } finally {
                if (users.size() > 1 && removed.size() < users.size())
                    printlnError("Removed " + removed.size() + " of " + users.size() + " users, and stopped at "
                            + users.get(removed.size()) + ".");
            }
            printResult(Map.of("removed", users), "Removed " + names + ".");
            warnAboutUsersFile();
            return ExitCode.OK.code();
        }

        /// Removing an imported user who is still in the users file only undoes the import.
        private void warnAboutUsersFile() {
            try {
                List<String> names = users.stream()
                        .flatMap(it -> UserId.ofTyped(it).stream())
                        .map(UserId::value)
                        .toList();
                for (UserInfo user : server.options.client(environment()).list(ApiProtocol.USERS, UserInfo.class))
                    if (user.from().equals("file") && names.contains(user.user()))
                        printlnError(
                                user.user()
                                        + " is also in the users file and can still sign in. Delete the user's line on all nodes, and run this command again.");
            } catch (IOException _) {
                // The list needs a token or the local socket. The removal itself has succeeded.
            }
        }
    }

    @Command(
            name = "hand-over",
            description = {
                "Give a removed user's files and published apps to another user.",
                "API tokens, and items that others shared with the removed user, are not transferred."
            },
            footer = {
                "",
                "Examples:",
                "  carrel user hand-over ada ben --dry-run",
                "  carrel user hand-over ada ben",
                "  carrel user hand-over ada ada   # from the removed ada to a new user named ada"
            })
    static final class HandOver extends Change {
        @Parameters(index = "0", paramLabel = "REMOVED_USER", description = "Name of the removed user.")
        String removed = "";

        @Parameters(index = "1", paramLabel = "USER", description = "The user who receives the files and apps.")
        String recipient = "";

        @Option(names = "--dry-run", description = "List what would be transferred, and change nothing.")
        boolean dryRun;

        @Override
        public Integer call() throws IOException, CommandException {
            String path = path(removed) + "/hand-over";
            if (dryRun) return preview(path + "?to=" + URLEncoder.encode(recipient, StandardCharsets.UTF_8));
            send(client -> {
                client.post(path, new HandOverRequest(recipient));
                return recipient;
            });
            printResult(
                    Map.of("from", removed, "to", recipient),
                    "The files and apps of the removed user " + removed + " now belong to " + recipient + ".");
            return ExitCode.OK.code();
        }

        private int preview(String path) throws IOException {
            List<HandOverChange> changes = server.options.client(environment()).list(path, HandOverChange.class);
            if (server.options.json) printJsonItems(changes);
            else
                printTable(
                        List.of("KIND", "NAME", "ROLE", "TRANSFERRED"),
                        changes.stream()
                                .map(it -> List.of(it.kind(), it.name(), it.role(), it.transferred() ? "yes" : "no"))
                                .toList());
            return ExitCode.OK.code();
        }
    }
}
