package org.carrel.legacy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.carrel.auth.register.UserRegister;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.store.DirectoryDisk;
import org.carrel.store.ReadOnlyDisk;
import org.carrel.store.ReplicatedStore;

/// Reads the user registry of a state directory in any format. Nothing is written, so Carrel may be running.
public final class StoredUsers {
    private StoredUsers() {}

    public static List<RegisteredUser> read(Path stateDirectory, Path storeDirectory) throws IOException {
        InstantSource clock = InstantSource.system();
        try (ReplicatedStore store = new ReplicatedStore(
                new ReadOnlyDisk(new DirectoryDisk(storeDirectory)), clock, "reader", Duration.ZERO)) {
            UserRegister register = new UserRegister(store, clock);
            new LegacyUsers(store, register).importFiles(stateDirectory);
            return register.list();
        }
    }
}
