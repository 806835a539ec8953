package org.carrel.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.Enrolments;
import org.carrel.auth.ProxyClaims;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.LastSeen;
import org.carrel.feature.users.LocalUnusedAccounts;
import org.carrel.feature.users.UserAdministration;
import org.carrel.feature.users.UserInvitations;
import org.carrel.feature.users.email.EmailFixture;

/// An in-memory user registry with a fake mailer for invitations. The key directory is deleted when the JVM exits.
public final class RegisteredUsers {
    public final UserRegistry registry;
    public final UserAdministration users;
    public final EmailFixture email;
    public final LocalUnusedAccounts unused;
    public final Set<UserId> namesWithRights = new HashSet<>();
    /// The invitation emails that were sent, each in the form `address user link`.
    public final List<String> sentEmails = new CopyOnWriteArrayList<>();
    /// The users who were signed out of all browsers.
    public final List<UserId> signedOut = new CopyOnWriteArrayList<>();

    /// @param inFile the accounts in the users file
    public RegisteredUsers(Supplier<Collection<Account>> inFile, InstantSource clock) {
        try {
            Path directory = Files.createTempDirectory("carrel-users");
            // The JVM deletes these paths in reverse order of registration.
            directory.toFile().deleteOnExit();
            directory.resolve("key").toFile().deleteOnExit();
            ReplicatedStore store = Stores.inMemory(clock);
            registry = new UserRegistry(store, clock);
            UserDirectory file = user ->
                    inFile.get().stream().filter(it -> it.user().equals(user)).findFirst();
            UserService userService = new UserService(registry, file, RemoteUserNames.NONE, Set.of(), Set.of());
            Auth auth = new Auth(
                    directory,
                    store,
                    Accounts.BY_NAME,
                    Optional.empty(),
                    file,
                    new Auth.SignInMethods(List.of(), Enrolments.NONE, ProxyClaims.NONE),
                    clock,
                    _ -> {});
            unused = new LocalUnusedAccounts(userService, file, namesWithRights::contains);
            UserInvitations invitations = new UserInvitations(
                    auth.signer(),
                    userService,
                    auth.groupInvitations(),
                    _ -> false,
                    _ -> false,
                    unused,
                    this::isResetCurrent,
                    clock);
            users = new UserAdministration(
                    userService,
                    inFile,
                    file,
                    invitations,
                    Optional.of((address, user, link) -> sentEmails.add(address + " " + user + " " + link)),
                    (user, _) -> signedOut.add(user),
                    new LastSeen(store, registry));
            email = new EmailFixture(store, registry, users, auth.signer(), clock);
        } catch (IOException disk) {
            throw new UncheckedIOException(disk);
        }
    }

    private boolean isResetCurrent(UserId user, String stamp) {
        return email.resets.isCurrent(user, stamp);
    }

    /// Adds a user without a password.
    public RegisteredUsers with(String user) {
        try {
            users.service().add(new UserId(user), Optional.empty(), Set.of());
            return this;
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
