package org.carrel.peer.legacy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Marks a user name as used if an earlier Carrel version assigned a UID to it. Otherwise a new user could inherit the
/// home directory of someone who was removed from the users file.
///
/// This class complements `LegacyHomes`, which misses shared homes and homes without a recorded location. It does not
/// affect system accounts, because Carrel assigns them no UID.
public record LegacyUids(Accounts accounts) implements LegacyState {
    private static final Logger log = LoggerFactory.getLogger(LegacyUids.class);
    /// The files in the state directory that list the assigned UIDs. If homes are on a file server, the import
    /// reads this node's local copy of the list, because the server may hang.
    private static final List<String> FILES = List.of("uids", "uids-copy");
    /// The usage ledger, whose presence shows that Carrel has used this state directory before. Opening the ledger
    /// creates the file, so the UID import must run first.
    private static final Path LEDGER = Path.of("ledger", "ledger.db");

    /// Returns no files to archive, because the uid files are still in use.
    @Override
    public List<Path> files() {
        return List.of();
    }

    @Override
    public void importFiles(Path stateDirectory) throws IOException {
        if (!Files.exists(stateDirectory.resolve(LEDGER)) || RetiredFiles.isDone(stateDirectory)) return;
        for (String file : FILES) accounts.noteUsed(names(stateDirectory.resolve(file)));
    }

    private static List<UserId> names(Path file) {
        if (!Files.exists(file)) return List.of();
        try {
            return Files.readAllLines(file).stream()
                    .map(line -> line.split(" ", 2)[0])
                    .filter(UserId::isWellFormed)
                    .map(UserId::new)
                    .toList();
        } catch (IOException unreadable) {
            log.warn(
                    "could not read the user names stored by an earlier version of Carrel file={} cause={}",
                    file,
                    unreadable.toString());
            return List.of();
        }
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of();
    }
}
