package org.carrel.peer.legacy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.cluster.store.DirectoryDisk;
import org.carrel.cluster.store.ReadOnlyDisk;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.RegisteredUser;

/// Reads the user registry from a state directory in the current or an earlier format. This class writes nothing, so it
/// is safe to use while Carrel is running.
public final class StoredUsers {
    private StoredUsers() {}

    public static List<RegisteredUser> read(Path stateDirectory, Path storeDirectory) throws IOException {
        InstantSource clock = InstantSource.system();
        try (ReplicatedStore store = open(storeDirectory, clock)) {
            UserRegistry registry = new UserRegistry(store, clock);
            new LegacyUsers(store, registry).importFiles(stateDirectory);
            return registry.list();
        }
    }

    /// The accounts in the store, without those that are only in the files of an earlier version.
    public static Accounts accounts(Path storeDirectory) throws IOException {
        InstantSource clock = InstantSource.system();
        try (ReplicatedStore store = open(storeDirectory, clock)) {
            return new UserRegistry(store, clock);
        }
    }

    private static ReplicatedStore open(Path directory, InstantSource clock) throws IOException {
        return new ReplicatedStore(new ReadOnlyDisk(new DirectoryDisk(directory)), clock, "reader", Duration.ZERO);
    }
}
