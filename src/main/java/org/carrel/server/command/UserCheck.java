package org.carrel.server.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.MachineAccountInfo;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.auth.Account;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.ProviderCheck;
import org.carrel.auth.ProviderCheck.Told;
import org.carrel.auth.file.UserLines;
import org.carrel.auth.file.UsersFile;
import org.carrel.config.Check;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.cluster.legacy.StoredUsers;
import org.carrel.server.Launchers;

/// What somebody would have who signed in now: who knows them, which of their groups count, and what follows.
final class UserCheck {
    private final Settings settings;
    private final List<App> apps;

    UserCheck(Settings settings, List<App> apps) {
        this.settings = settings;
        this.apps = apps;
    }

    /// @param text    for people
    /// @param isKnown whether anybody knows the name
    record Finding(String text, boolean isKnown) {}

    /// In the order of a sign-in: the users file, who was added here, the providers. Of somebody whose provider can't
    /// be asked, the register has what it said last.
    /// @param typed a name, as at the sign-in
    Finding find(String typed) throws IOException, InterruptedException {
        Optional<UserId> name = new Credentials(typed, "").user();
        Optional<Account> own =
                name.map(UsersFile.linesOf(settings.usersFile()).entries()::get).map(UserLines.Entry::account);
        if (own.isPresent())
            return known(own.get().user() + " is in the users file, which takes precedence over identity providers\n"
                    + outlook(own.get().user(), own.get().groups()));
        StringBuilder text = new StringBuilder();
        List<RegisteredUser> registered = registered(text);
        Optional<RegisteredUser> named = registered.stream()
                .filter(it -> name.equals(Optional.of(it.user())))
                .findFirst();
        if (named.isPresent() && named.get().subject().isEmpty()) return known(remembered(named.get()));
        for (ProviderSettings provider : settings.providers())
            try (ProviderChecks checks = ProviderChecks.open(settings, provider)) {
                for (ProviderCheck asked : checks.all()) {
                    switch (asked.tell(typed)) {
                        case Told.Somebody somebody -> {
                            return known(text + told(provider, somebody, registered));
                        }
                        case Told.Untold(var why) ->
                            text.append(provider.id() + " could not look up the user: " + why + "\n");
                        case Told.Nobody() -> text.append(provider.id() + " has no user with this name\n");
                    }
                }
            }
        if (named.isPresent()) return known(text + remembered(named.get()));
        return new Finding(text.isEmpty() ? "user not found: " + typed + "\n" : text.toString(), false);
    }

    private static Finding known(String text) {
        return new Finding(text, true);
    }

    /// Nothing is written, so a Carrel may run meanwhile.
    /// @param text gets a line when they are closed to who asks
    private List<RegisteredUser> registered(StringBuilder text) throws IOException {
        Path directory = Launchers.authDirectory(settings);
        if (!Files.notExists(directory) && !Files.isReadable(directory)) {
            text.append("could not read the user registry in " + directory + "; run this command as root\n");
            return List.of();
        }
        return StoredUsers.read(settings.stateDirectory(), Launchers.storeDirectory(settings));
    }

    private String remembered(RegisteredUser user) throws InterruptedException {
        String origin = user.subject()
                .map(it -> " has signed in through " + it.provider() + " (" + it.id()
                        + "); last known details from that provider:\n")
                .orElse(" was added by an administrator\n");
        return user.user()
                + origin
                + closed(user.provided().out())
                + disabled(user)
                + outlook(user.user(), user.groups());
    }

    private String told(ProviderSettings provider, Told.Somebody somebody, List<RegisteredUser> registered)
            throws InterruptedException {
        Claims claims = somebody.claims();
        Set<String> theirs = new TreeSet<>(claims.groups().orElse(Set.of()));
        Set<String> ours = provider.groups().ours(theirs);
        String name = provider.id() + " has the user " + claims.username() + " ("
                + claims.subject().id() + ")\n" + closed(somebody.closed()) + "  groups at the provider: "
                + listed(theirs) + "\n  groups accepted by sign-in.providers." + provider.id() + ".groups: "
                + listed(ours) + "\n";
        for (RegisteredUser before : registered)
            if (before.subject().equals(Optional.of(claims.subject()))) {
                RegisteredUser now = claims.groups().isEmpty()
                        ? before
                        : before.with(before.provided().confirmed(ours, Optional.empty(), "check"));
                return name + "  user name in Carrel: " + now.user() + "\n" + disabled(now)
                        + outlook(now.user(), now.groups());
            }
        Optional<UserId> user = Transliteration.userId(claims.username(), claims.subject());
        return user.isPresent()
                ? name + "  user name in Carrel after the first sign-in: " + user.get() + "\n"
                        + outlook(user.get(), ours)
                : name + "  this name cannot be used as a user name in Carrel\n";
    }

    private static String disabled(RegisteredUser user) {
        return user.administered().state() == RegisteredUser.State.DISABLED
                ? closed(Optional.of("disabled in Carrel; to enable the user, run: carrel user enable " + user.user()))
                : "";
    }

    private static String closed(Optional<String> why) {
        return why.map(it -> "  cannot sign in: " + it + "\n").orElse("");
    }

    private String outlook(UserId user, Set<String> groups) throws InterruptedException {
        Account account = new Account(user, groups, "check");
        Set<String> open = apps.stream()
                .filter(app -> account.principal().isAdmin() || app.audience().includes(account.principal()))
                .map(app -> app.id().value())
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> rules = settings.groups().rules().entrySet().stream()
                .filter(rule -> groups.contains(rule.getKey()))
                .map(rule -> rule.getKey() + " (" + Check.words(rule.getValue()) + ")")
                .collect(Collectors.toCollection(TreeSet::new));
        return "  groups: " + listed(groups) + "\n  apps: " + listed(open) + "\n  group limits: " + listed(rules)
                + "\n  Linux account on this node: " + ProcessLauncher.account(Launchers.directories(settings), user)
                + "\n" + accountsElsewhere(user);
    }

    /// Only a Carrel that runs here can ask the other machines.
    private String accountsElsewhere(UserId user) {
        Path socket = Launchers.localSocket(settings);
        if (!Files.isWritable(socket)) return "";
        try {
            return ApiClient.anonymous(new ServerAddress.Local(socket))
                    .list(ApiWords.USERS + "/" + user + "/accounts", MachineAccountInfo.class)
                    .stream()
                    .filter(it -> !it.node().equals(settings.node().name().value()))
                    .map(it ->
                            ("  Linux account on " + it.node() + ": " + it.account()).replaceAll("\\p{Cc}", "?") + "\n")
                    .collect(Collectors.joining());
        } catch (IOException silent) {
            return "  Linux accounts on other nodes: unknown, because Carrel is not responding on this node\n";
        }
    }

    private static String listed(Set<String> words) {
        return words.isEmpty() ? "none" : String.join(", ", new TreeSet<>(words));
    }
}
