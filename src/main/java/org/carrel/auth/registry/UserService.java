package org.carrel.auth.registry;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.identity.Possessions;
import org.carrel.auth.registry.RemoteUserNames.Availability;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Administered;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;

/// Adds, changes and removes users in the user registry. When a method returns, the change is in effect on all
/// reachable nodes. Other nodes receive the change as soon as they respond again. The methods block, so call them only
/// on virtual threads.
public final class UserService {
    private final UserRegistry registry;
    private final UserDirectory usersFile;
    private final RemoteUserNames remoteNames;
    private final Set<ProviderId> proxies;
    private final Set<ProviderId> oidcProviders;

    /// @param usersFile the users file, whose names are not available to new users
    /// @param remoteNames checks a new name against the users files of other nodes
    /// @param proxies the authenticating proxies, which cannot re-authenticate a user
    /// @param oidcProviders the OpenID Connect providers, some of which cannot re-authenticate a user either
    public UserService(
            UserRegistry registry,
            UserDirectory usersFile,
            RemoteUserNames remoteNames,
            Set<ProviderId> proxies,
            Set<ProviderId> oidcProviders) {
        this.oidcProviders = Set.copyOf(oidcProviders);
        this.registry = registry;
        this.usersFile = usersFile;
        this.remoteNames = remoteNames;
        this.proxies = Set.copyOf(proxies);
    }

    public sealed interface Outcome {
        record Done(RegisteredUser user) implements Outcome {}

        /// The user is not in the registry, but may be in a users file.
        record Unknown() implements Outcome {}

        /// @param reason a message that says what to do next
        record Refused(Message reason) implements Outcome {}
    }

    /// Returns the users, sorted by name.
    public List<RegisteredUser> list() {
        return registry.list();
    }

    public Optional<RegisteredUser> user(UserId name) {
        return registry.user(name).filter(it -> !it.isRemoved());
    }

    public UserProfiles profiles() {
        return registry.profiles();
    }

    /// Returns the account with this name, or empty if no such user can currently sign in.
    public Optional<Account> account(UserId name) {
        return registry.find(name);
    }

    /// Adds a user.
    /// @param password the password hash. If it is empty, the user cannot sign in until a password is set
    public Outcome add(UserId name, Optional<PasswordHash> password, Set<String> groups)
            throws IOException, InterruptedException {
        if (usersFile.reserves(name)) return definedInUsersFile(name);
        return switch (remoteNames.check(name)) {
            case Availability.Free() ->
                create(name, () -> registry.newAccount(name, Optional.empty()), password, groups);
            case Availability.Taken(var at) ->
                new Outcome.Refused(Message.plain(name + " is defined in the users file on " + at
                        + "; choose a different name, or import that file with `carrel user import`"));
            case Availability.Unknown(var by) ->
                new Outcome.Refused(
                        Message.plain(by + " did not respond, so its users file could not be checked; try again"
                                + " in a moment, or upgrade that node if it runs an older version"));
        };
    }

    private static Outcome definedInUsersFile(UserId name) {
        return new Outcome.Refused(Message.plain(name + " is defined in the users file; edit the user there, or"
                + " remove the user from that file and try again"));
    }

    /// Imports a user from a users file. The file takes precedence until the user's line is deleted. The password
    /// hash is kept, so existing sign-ins stay valid.
    public Outcome importFromUsersFile(UserId name, PasswordHash password, Set<String> groups)
            throws IOException, InterruptedException {
        return create(name, () -> registry.fromUsersFile(name), Optional.of(password), groups);
    }

    private Outcome create(
            UserId name, Supplier<RegisteredUser> account, Optional<PasswordHash> password, Set<String> groups)
            throws IOException, InterruptedException {
        if (Account.isReserved(name))
            return new Outcome.Refused(
                    Message.of("user.reserved", "{name} is a reserved system name; choose a different name", name));
        while (true) {
            Optional<RegisteredUser> before = registry.user(name);
            if (before.filter(it -> !it.isRemoved()).isPresent())
                return new Outcome.Refused(Message.of(
                        "user.exists",
                        "the user {name} already exists; edit that user, or choose a different name",
                        name));
            if (registry.isFull())
                return new Outcome.Refused(Message.plain("the limit of " + UserRegistry.MAX_USERS
                        + " users has been reached; removed users count toward this limit"));
            Administered initial = Administered.NEW
                    .withGroups(groups, registry.writer())
                    .withPassword(password.map(PasswordHash::text).orElse(""), registry.now(), registry.writer());
            RegisteredUser after = account.get().with(initial);
            if (registry.replace(before, after)) return new Outcome.Done(after);
        }
    }

    /// Sets the groups that the user has in addition to those from an identity provider.
    public Outcome setGroups(UserId name, Set<String> groups) throws IOException, InterruptedException {
        boolean fileKeepsRemovedGroup = user(name).stream()
                .flatMap(it -> it.administered().groups().stream())
                .anyMatch(group ->
                        !groups.contains(group) && usersFile.groupsOf(name).contains(group));
        if (fileKeepsRemovedGroup) return definedInUsersFile(name);
        return change(name, it -> it.withGroups(groups, registry.writer()));
    }

    /// Returns whether an administrator may give this user a password in Carrel. LDAP and PAM users already have a
    /// password at their provider.
    public boolean mayHavePassword(RegisteredUser user) {
        return user.subject()
                .map(Subject::provider)
                .map(passwordProviders()::contains)
                .orElse(true);
    }

    /// Returns the providers whose users may have a password in Carrel.
    public Set<ProviderId> passwordProviders() {
        return Stream.concat(proxies.stream(), oidcProviders.stream()).collect(Collectors.toSet());
    }

    /// Returns whether the user must sign in at an identity provider. Signing in with a Carrel password would
    /// bypass the provider's rules (ADR 61). The requirement holds even if this node's settings do not list the
    /// provider.
    public boolean mustSignInAtProvider(UserId name) {
        return providerOf(name).filter(provider -> !proxies.contains(provider)).isPresent();
    }

    private Optional<ProviderId> providerOf(UserId name) {
        return user(name)
                .filter(_ -> usersFile.find(name).isEmpty())
                .flatMap(RegisteredUser::subject)
                .map(Subject::provider);
    }

    /// Returns whether this user re-authenticates at the provider instead of entering a password.
    public boolean confirmsByRedirect(UserId name) {
        return providerOf(name).filter(oidcProviders::contains).isPresent()
                && user(name).flatMap(it -> it.administered().passwordHash()).isEmpty();
    }

    /// Sets the user's password. Sign-ins that used the old password become invalid.
    public Outcome setPassword(UserId name, PasswordHash password) throws IOException, InterruptedException {
        Optional<RegisteredUser> user = user(name);
        if (user.isPresent() && usersFile.find(name).isPresent()) return definedInUsersFile(name);
        if (user.filter(it -> !mayHavePassword(it)).isPresent())
            return new Outcome.Refused(Message.plain(name + " signs in through the identity provider "
                    + user.get().subject().get().provider() + "; change the password there"));
        return change(name, it -> it.withPassword(password.text(), registry.now(), registry.writer()));
    }

    /// Sets the password, unless the account has changed since the caller read it.
    /// @return whether the password was set
    public boolean setPasswordIfUnchanged(RegisteredUser user, PasswordHash password) throws IOException {
        return registry.replace(
                Optional.of(user),
                user.with(user.administered().withPassword(password.text(), registry.now(), registry.writer())));
    }

    /// Adds the user to one group, unless the user already has the maximum number of groups.
    public Outcome addToGroup(UserId name, String group) throws IOException, InterruptedException {
        return change(name, it -> {
            Set<String> groups = new HashSet<>(it.groups());
            groups.add(group);
            return groups.size() > RegisteredUser.MAX_GROUPS ? it : it.withGroups(groups, registry.writer());
        });
    }

    /// Removes the user from one group. This also overrides an addition that this node has not yet received.
    public Outcome removeFromGroup(UserId name, String group) throws IOException, InterruptedException {
        return change(name, it -> it.withoutGroup(group, registry.writer()));
    }

    /// Disables the user immediately, even on pages that are already open. The user's sessions keep running.
    public Outcome disable(UserId name) throws IOException, InterruptedException {
        return change(name, it -> it.disable(registry.writer()));
    }

    public boolean isDisabled(UserId name) {
        return registry.isDisabled(name);
    }

    public Outcome enable(UserId name) throws IOException, InterruptedException {
        return change(name, it -> it.enable(registry.writer()));
    }

    /// Removes the user and frees the name. A new user with the same name inherits nothing, unless an administrator
    /// calls [#handOver].
    public Outcome remove(UserId name) throws IOException, InterruptedException {
        if (usersFile.find(name).isEmpty() && registry.historyOf(name).belongsToUsersFile())
            return removeFormerFileUser(name);
        // Without its record in the registry, a disabled user could sign in again.
        if (usersFile.find(name).isPresent() && isDisabled(name)) return definedInUsersFile(name);
        Outcome outcome = change(name, Administered::remove);
        if (outcome instanceof Outcome.Done(var removed)) profiles().erase(removed.id());
        // A user who is still in the users file is the same person, and keeps the files and apps.
        if (outcome instanceof Outcome.Done(var removed) && usersFile.find(name).isPresent()) {
            registry.recordUsersOutsideRegistry(List.of(name));
            registry.continueAs(removed.id(), registry.idOf(name));
        }
        return outcome;
    }

    /// Removes the account of a user whose line was deleted from the users file. The account outlives the line,
    /// because an administrator may add the line again.
    private Outcome removeFormerFileUser(UserId name) throws IOException, InterruptedException {
        if (!(remoteNames.check(name) instanceof Availability.Free)) return new Outcome.Unknown();
        RegisteredUser removed = registry.fromUsersFile(name).with(Administered.NEW.remove());
        return registry.replace(registry.user(name), removed) ? new Outcome.Done(removed) : remove(name);
    }

    /// Returns whether any user has ever had this name.
    public boolean wasUsed(UserId name) {
        return registry.historyOf(name).nextGeneration() > 0;
    }

    /// Transfers what a removed user owned to another user. Tokens, sign-ins and anything that others shared
    /// with the removed user are never transferred.
    /// @param from the removed user's name, which may now be the recipient's name
    /// @return the reason if the transfer was refused
    public Optional<String> handOver(UserId from, UserId recipient) throws IOException {
        Optional<String> problem = recipientProblem(recipient);
        if (problem.isPresent()) return problem;
        Optional<AccountId> removed = registry.lastAbandoned(from);
        if (removed.isEmpty()) return Optional.of(nothingToHandOver(from));
        registry.handOver(removed.get(), registry.idOf(recipient));
        return Optional.empty();
    }

    /// Returns the removed user whose possessions [#handOver] would transfer.
    public Optional<Possessions.Leaver> leaver(UserId from) {
        return registry.lastAbandoned(from).map(registry::leaver);
    }

    public Optional<String> recipientProblem(UserId recipient) {
        return user(recipient).isEmpty() && usersFile.find(recipient).isEmpty()
                ? Optional.of("the user " + recipient + " does not exist; add the user first")
                : Optional.empty();
    }

    public static String nothingToHandOver(UserId from) {
        return "there is nothing to hand over from " + from
                + ". Files and apps can be handed over only once, and only from a removed user. If " + from
                + " is still a user, remove that user first";
    }

    private Outcome change(UserId name, UnaryOperator<Administered> change) throws IOException, InterruptedException {
        while (true) {
            Optional<RegisteredUser> before = user(name);
            if (before.isEmpty()) return new Outcome.Unknown();
            Administered now = change.apply(before.get().administered());
            if (now.equals(before.get().administered())) return new Outcome.Done(before.get());
            RegisteredUser after = before.get().with(now);
            if (registry.replace(before, after)) return new Outcome.Done(after);
        }
    }

    /// Returns all users who can sign in on this node, sorted by name.
    public List<Principal> principals(Collection<Account> fileAccounts) {
        Stream<Account> registered = list().stream()
                .filter(it -> usersFile.find(it.user()).isEmpty())
                .flatMap(it -> account(it.user()).stream());
        return Stream.concat(fileAccounts.stream().filter(it -> !isDisabled(it.user())), registered)
                .map(Account::principal)
                .sorted(Comparator.comparing(Principal::user))
                .toList();
    }
}
