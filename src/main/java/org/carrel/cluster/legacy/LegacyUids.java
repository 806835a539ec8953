package org.carrel.cluster.legacy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reserves the user names to which an earlier version assigned a uid, so that a new user does not inherit the home of
/// a user who was removed from the users file. `LegacyHomes` alone is not enough, because it does not cover shared
/// homes or directories without a recorded location.
///
/// System accounts have no assigned uid, so their homes are not affected.
public record LegacyUids(Accounts accounts) implements LegacyState {
    private static final Logger log = LoggerFactory.getLogger(LegacyUids.class);
    /// The local uid files. With shared homes, the node's own copy is read, because the file server may hang.
    private static final List<String> FILES = List.of("uids", "uids-copy");
    /// If this file exists, Carrel has run with this state directory before. The import must therefore run before
    /// the ledger is opened.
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
