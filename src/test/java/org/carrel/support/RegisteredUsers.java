package org.carrel.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.UserDirectory;
import org.carrel.feature.users.UserInvitations;
import org.carrel.auth.registry.NamesElsewhere;
import org.carrel.auth.registry.UserDesk;
import org.carrel.auth.registry.UserRegister;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.Users;
import org.carrel.cluster.store.ReplicatedStore;

/// A register in a directory that goes with the JVM, and the post that invitations are sent by.
public final class RegisteredUsers {
    public final UserRegister register;
    public final Users users;
    /// `address user link`
    public final List<String> letters = new CopyOnWriteArrayList<>();
    /// in all browsers
    public final List<UserId> signedOut = new CopyOnWriteArrayList<>();

    /// @param inFile whom a users file names
    public RegisteredUsers(Supplier<Collection<Account>> inFile, InstantSource clock) {
        try {
            Path directory = Files.createTempDirectory("carrel-users");
            // in the order of their going: the last first
            directory.toFile().deleteOnExit();
            directory.resolve("key").toFile().deleteOnExit();
            ReplicatedStore store = Stores.inMemory(clock);
            register = new UserRegister(store, clock);
            UserDirectory file = user ->
                    inFile.get().stream().filter(it -> it.user().equals(user)).findFirst();
            UserDesk desk = new UserDesk(register, file, NamesElsewhere.NONE, Set.of());
            Auth auth = Auth.open(directory, store, file, List.of(), clock, _ -> {});
            UserInvitations invitations =
                    new UserInvitations(auth.signer(), desk, auth.groupInvitations(), _ -> false, clock);
            users = new Users(
                    desk,
                    inFile,
                    file,
                    invitations,
                    Optional.of((address, user, link) -> letters.add(address + " " + user + " " + link)),
                    (user, _) -> signedOut.add(user));
        } catch (IOException disk) {
            throw new UncheckedIOException(disk);
        }
    }

    /// somebody without a password
    public RegisteredUsers with(String user) {
        try {
            users.desk().add(new UserId(user), Optional.empty(), Set.of());
            return this;
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
