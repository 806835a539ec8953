package org.carrel.server.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.MachineAccountInfo;
import org.carrel.auth.Account;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.ProviderCheck;
import org.carrel.auth.ProviderCheck.UserLookup;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.peer.legacy.StoredUsers;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.StateDirectory;

/// Implements `carrel check --user`. It reports where a user is defined, and which groups, apps and limits would apply
/// if the user signed in now.
record UserCheck(Settings settings, List<App> apps) {
    /// The result of looking up a user.
    /// @param text the human-readable report
    /// @param isKnown whether the user was found
    record Finding(String text, boolean isKnown) {}

    /// Looks up a user in the same order as sign-in does: the users file, users added by an administrator, and then
    /// the identity providers. If the user's provider cannot be queried, the report uses the last known details
    /// from the user registry.
    /// @param enteredName the user name as it would be entered at sign-in
    Finding find(String enteredName) throws IOException, InterruptedException {
        Optional<UserId> name = new Credentials(enteredName, "").user();
        Optional<Account> fileAccount = name.map(
                        UsersFile.linesOf(settings.signIn().usersFile()).entries()::get)
                .map(UsersFileContent.Entry::account);
        if (fileAccount.isPresent())
            return known(fileAccount.get().user()
                    + " is in the users file, which takes precedence over identity providers\n"
                    + describeAccess(fileAccount.get().user(), fileAccount.get().groups()));
        StringBuilder text = new StringBuilder();
        List<RegisteredUser> registered = readRegistry(text);
        Optional<RegisteredUser> named = registered.stream()
                .filter(it -> name.equals(Optional.of(it.user())))
                .findFirst();
        if (named.isPresent() && named.get().subject().isEmpty()) return known(describeRegisteredUser(named.get()));
        for (ProviderSettings provider : settings.signIn().providers())
            try (ProviderChecks checks = ProviderChecks.open(settings, provider)) {
                for (ProviderCheck check : checks.all()) {
                    switch (check.lookUpUser(enteredName)) {
                        case UserLookup.Found found -> {
                            return known(text + describeProviderUser(provider, found, registered));
                        }
                        case UserLookup.Unavailable(var reason) ->
                            text.append(provider.id() + " could not look up the user: " + reason + "\n");
                        case UserLookup.NotFound() -> text.append(provider.id() + " has no user with this name\n");
                    }
                }
            }
        if (named.isPresent()) return known(text + describeRegisteredUser(named.get()));
        return new Finding(text.isEmpty() ? "user not found: " + enteredName + "\n" : text.toString(), false);
    }

    private static Finding known(String text) {
        return new Finding(text, true);
    }

    /// Reads the user registry without modifying it, which is safe while Carrel is running.
    /// @param text receives an error line if the caller has no permission to read the registry
    private List<RegisteredUser> readRegistry(StringBuilder text) throws IOException {
        Path directory = StateDirectory.AUTH.in(settings);
        if (!Files.notExists(directory) && !Files.isReadable(directory)) {
            text.append("could not read the user registry in " + directory + "; run this command as root\n");
            return List.of();
        }
        return StoredUsers.read(settings.stateDirectory(), StateDirectory.STORE.in(settings));
    }

    private String describeRegisteredUser(RegisteredUser user) throws InterruptedException {
        String origin = user.subject()
                .map(it -> " has signed in through " + it.provider() + " (" + it.id()
                        + "); last known details from that provider:\n")
                .orElse(" was added by an administrator\n");
        return user.user()
                + origin
                + signInBlockedLine(user.provided().suspensionReason())
                + disabledLine(user)
                + describeAccess(user.user(), user.groups());
    }

    private String describeProviderUser(
            ProviderSettings provider, UserLookup.Found found, List<RegisteredUser> registered)
            throws InterruptedException {
        Claims claims = found.claims();
        Set<String> providerGroups = new TreeSet<>(claims.groups().orElse(Set.of()));
        Set<String> acceptedGroups = provider.groups().toLocalGroups(providerGroups);
        String name = provider.id() + " has the user " + claims.username() + " ("
                + claims.subject().id() + ")\n" + signInBlockedLine(found.blockedReason())
                + "  groups at the provider: "
                + formatList(providerGroups) + "\n  groups accepted by sign-in.providers." + provider.id() + ".groups: "
                + formatList(acceptedGroups) + "\n";
        for (RegisteredUser before : registered)
            if (before.subject().equals(Optional.of(claims.subject()))) {
                RegisteredUser now = claims.groups().isEmpty()
                        ? before
                        : before.with(before.provided().confirmed(acceptedGroups, Optional.empty(), "check"));
                return name + "  user name in Carrel: " + now.user() + "\n" + disabledLine(now)
                        + describeAccess(now.user(), now.groups());
            }
        Optional<UserId> user = Transliteration.userId(claims.username(), claims.subject());
        return user.isPresent()
                ? name + "  user name in Carrel after the first sign-in: " + user.get() + "\n"
                        + describeAccess(user.get(), acceptedGroups)
                : name + "  this name cannot be used as a user name in Carrel\n";
    }

    private static String disabledLine(RegisteredUser user) {
        return user.administered().state() == RegisteredUser.State.DISABLED
                ? signInBlockedLine(
                        Optional.of("disabled in Carrel; to enable the user, run: carrel user enable " + user.user()))
                : "";
    }

    private static String signInBlockedLine(Optional<String> reason) {
        return reason.map(it -> "  cannot sign in: " + it + "\n").orElse("");
    }

    private String describeAccess(UserId user, Set<String> groups) throws InterruptedException {
        Account account = new Account(user, groups, "check");
        Set<String> accessibleApps = apps.stream()
                .filter(app -> account.principal().isAdmin() || app.audience().includes(account.principal()))
                .map(app -> app.id().value())
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> rules = settings.catalog().groups().rules().entrySet().stream()
                .filter(rule -> groups.contains(rule.getKey()))
                .map(rule -> rule.getKey() + " (" + SettingsCheck.formatRule(rule.getValue()) + ")")
                .collect(Collectors.toCollection(TreeSet::new));
        return "  groups: " + formatList(groups) + "\n  apps: " + formatList(accessibleApps) + "\n  group limits: "
                + formatList(rules)
                + "\n  Linux account on this node: "
                + ProcessLauncher.describeAccount(PrivilegedStartup.directories(settings), user)
                + "\n" + describeRemoteAccounts(user);
    }

    /// Describes the user's Linux accounts on the other nodes. The query goes through the local Carrel server,
    /// which must be running.
    private String describeRemoteAccounts(UserId user) {
        Path socket = StateDirectory.localSocket(settings);
        if (!Files.isWritable(socket)) return "";
        try {
            return ApiClient.anonymous(new ServerAddress.Local(socket))
                    .list(ApiProtocol.USERS + "/" + user + "/accounts", MachineAccountInfo.class)
                    .stream()
                    .filter(it -> !it.node().equals(settings.node().name().value()))
                    .map(it ->
                            ("  Linux account on " + it.node() + ": " + it.account()).replaceAll("\\p{Cc}", "?") + "\n")
                    .collect(Collectors.joining());
        } catch (IOException unreachable) {
            return "  Linux accounts on other nodes: unknown, because Carrel is not responding on this node\n";
        }
    }

    private static String formatList(Set<String> values) {
        return values.isEmpty() ? "none" : String.join(", ", new TreeSet<>(values));
    }
}
