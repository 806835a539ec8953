package org.carrel.auth.registry;

import java.io.IOException;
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
import org.carrel.auth.registry.NamesElsewhere.Standing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Administered;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;

/// Administration of users whom no file names. Each change holds on all nodes when it returns; on one that doesn't
/// answer, as soon as it does. Blocks: virtual threads only.
public final class UserDesk {
    private final UserRegister register;
    private final UserDirectory file;
    private final NamesElsewhere elsewhere;
    private final Set<ProviderId> proxies;
    private final Set<ProviderId> redirecting;

    /// Without OpenID Connect providers.
    public UserDesk(UserRegister register, UserDirectory file, NamesElsewhere elsewhere, Set<ProviderId> proxies) {
        this(register, file, elsewhere, proxies, Set.of());
    }

    /// @param file      whose users keep their names
    /// @param elsewhere asked before somebody new gets a name
    /// @param proxies   sign people in, and can't ask them again who they are
    /// @param redirecting the OpenID Connect providers, some of which cannot re-authenticate a user either
    public UserDesk(
            UserRegister register,
            UserDirectory file,
            NamesElsewhere elsewhere,
            Set<ProviderId> proxies,
            Set<ProviderId> redirecting) {
        this.redirecting = Set.copyOf(redirecting);
        this.register = register;
        this.file = file;
        this.elsewhere = elsewhere;
        this.proxies = Set.copyOf(proxies);
    }

    public sealed interface Outcome {
        record Done(RegisteredUser user) implements Outcome {}

        /// there is no such user in the register; a file may name them
        record Unknown() implements Outcome {}

        /// @param why a sentence with the next step
        record Refused(String why) implements Outcome {}
    }

    /// By name.
    public List<RegisteredUser> list() {
        return register.list();
    }

    public Optional<RegisteredUser> user(UserId name) {
        return register.user(name).filter(it -> !it.isRemoved());
    }

    public UserProfiles profiles() {
        return register.profiles();
    }

    /// as whom somebody comes in now; empty: nobody does
    public Optional<Account> account(UserId name) {
        return register.find(name);
    }

    /// @param password empty: it is set later, and until then nobody can sign in
    public Outcome add(UserId name, Optional<PasswordHash> password, Set<String> groups)
            throws IOException, InterruptedException {
        if (file.find(name).isPresent())
            return new Outcome.Refused(name + " is defined in the users file; edit the user there, or"
                    + " remove the user from that file and try again");
        return switch (elsewhere.of(name)) {
            case Standing.Free() -> create(name, () -> register.newcomer(name, Optional.empty()), password, groups);
            case Standing.Taken(var at) ->
                new Outcome.Refused(name + " is defined in the users file on " + at
                        + "; choose a different name, or import that file with `carrel user import`");
            case Standing.Untold(var by) ->
                new Outcome.Refused(by + " did not respond, so its users file could not be checked; try again"
                        + " in a moment, or upgrade that node if it runs an older version");
        };
    }

    /// Somebody of a users file, who counts there until the line is gone. The password stays, and with it every
    /// sign-in.
    public Outcome takeOver(UserId name, PasswordHash password, Set<String> groups)
            throws IOException, InterruptedException {
        return create(name, () -> register.fromUsersFile(name), Optional.of(password), groups);
    }

    private Outcome create(
            UserId name, Supplier<RegisteredUser> account, Optional<PasswordHash> password, Set<String> groups)
            throws IOException, InterruptedException {
        if (Account.isReserved(name))
            return new Outcome.Refused(name + " is a reserved system name; choose a different name");
        while (true) {
            Optional<RegisteredUser> before = register.user(name);
            if (before.filter(it -> !it.isRemoved()).isPresent())
                return new Outcome.Refused(
                        "the user " + name + " already exists; edit that user, or choose a different name");
            if (register.isFull())
                return new Outcome.Refused("the limit of " + UserRegister.USERS_MOST
                        + " users has been reached; removed users count toward this limit");
            Administered initial = Administered.NEW
                    .withGroups(groups, register.writer())
                    .withPassword(password.map(PasswordHash::text).orElse(""), register.writer());
            RegisteredUser after = account.get().with(initial);
            if (register.replace(before, after)) return new Outcome.Done(after);
        }
    }

    /// Beside those that a provider gives.
    public Outcome groups(UserId name, Set<String> groups) throws IOException, InterruptedException {
        return change(name, it -> it.withGroups(groups, register.writer()));
    }

    /// Whether an administrator may give this user a password in Carrel. Users of LDAP and PAM already have one.
    public boolean mayHavePassword(RegisteredUser user) {
        return user.subject()
                .map(Subject::provider)
                .map(passwordProviders()::contains)
                .orElse(true);
    }

    /// The providers whose users may have a password in Carrel.
    public Set<ProviderId> passwordProviders() {
        return Stream.concat(proxies.stream(), redirecting.stream()).collect(Collectors.toSet());
    }

    /// Whether a password must not sign this user in, because that would bypass the provider's rules (ADR 61).
    /// This includes providers that are missing from this node's settings.
    public boolean mustSignInAtProvider(UserId name) {
        return providerOf(name).filter(provider -> !proxies.contains(provider)).isPresent();
    }

    private Optional<ProviderId> providerOf(UserId name) {
        return user(name)
                .filter(_ -> file.find(name).isEmpty())
                .flatMap(RegisteredUser::subject)
                .map(Subject::provider);
    }

    /// Whether this user is sent to the provider to re-authenticate, rather than asked for a password.
    public boolean confirmsByRedirect(UserId name) {
        return providerOf(name).filter(redirecting::contains).isPresent()
                && user(name).flatMap(it -> it.administered().passwordHash()).isEmpty();
    }

    /// Whoever is signed in by the old one must sign in anew.
    public Outcome password(UserId name, PasswordHash password) throws IOException, InterruptedException {
        Optional<RegisteredUser> user = user(name);
        if (user.filter(it -> !mayHavePassword(it)).isPresent())
            return new Outcome.Refused(name + " signs in through the identity provider "
                    + user.get().subject().get().provider() + "; change the password there");
        return change(name, it -> it.withPassword(password.text(), register.writer()));
    }

    /// Out at once, open pages included; sessions run on.
    public Outcome disable(UserId name) throws IOException, InterruptedException {
        return change(name, it -> it.disable(register.writer()));
    }

    public Outcome enable(UserId name) throws IOException, InterruptedException {
        return change(name, Administered::enable);
    }

    /// The name becomes free. A newcomer who gets it inherits nothing, unless an administrator calls [#handOver].
    public Outcome remove(UserId name) throws IOException, InterruptedException {
        if (file.find(name).isEmpty() && register.historyOf(name).belongsToUsersFile())
            return removeFormerFileUser(name);
        Outcome outcome = change(name, Administered::remove);
        if (outcome instanceof Outcome.Done(var removed)) profiles().erase(removed.id());
        // A user who is still in the users file is the same person, and keeps the files and apps.
        if (outcome instanceof Outcome.Done(var removed) && file.find(name).isPresent()) {
            register.noteUsersOutsideRegistry(List.of(name));
            register.handOver(removed.id(), register.idOf(name));
        }
        return outcome;
    }

    /// Deleting a line from the users file does not remove the account, because the line may come back.
    private Outcome removeFormerFileUser(UserId name) throws IOException, InterruptedException {
        if (!(elsewhere.of(name) instanceof Standing.Free)) return new Outcome.Unknown();
        RegisteredUser removed = register.fromUsersFile(name).with(Administered.NEW.remove());
        return register.replace(register.user(name), removed) ? new Outcome.Done(removed) : remove(name);
    }

    /// Whether somebody has had this name.
    public boolean wasUsed(UserId name) {
        return register.historyOf(name).nextGeneration() > 0;
    }

    /// Gives the files and apps of a removed user to another user. Tokens and sign-ins are never handed over.
    /// @param from the removed user's name, which the heir may have now
    /// @return the reason if the hand-over was refused
    public Optional<String> handOver(UserId from, UserId heir) throws IOException {
        if (user(heir).isEmpty() && file.find(heir).isEmpty())
            return Optional.of("the user " + heir + " does not exist; add the user first");
        Optional<AccountId> removed = register.lastAbandoned(from);
        if (removed.isEmpty())
            return Optional.of("there is nothing to hand over from " + from
                    + ". Files and apps can be handed over only once, and only from a removed user. If " + from
                    + " is still a user, remove that user first");
        register.handOver(removed.get(), register.idOf(heir));
        return Optional.empty();
    }

    private Outcome change(UserId name, UnaryOperator<Administered> change) throws IOException, InterruptedException {
        while (true) {
            Optional<RegisteredUser> before = user(name);
            if (before.isEmpty()) return new Outcome.Unknown();
            Administered now = change.apply(before.get().administered());
            if (now.equals(before.get().administered())) return new Outcome.Done(before.get());
            RegisteredUser after = before.get().with(now);
            if (register.replace(before, after)) return new Outcome.Done(after);
        }
    }
}
