package org.carrel.cluster.legacy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.domain.user.UserId;
import org.carrel.auth.identity.Accounts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reserves the names to which an earlier version assigned a uid, so that a newcomer does not inherit the home of a
/// user who has left the users file. `LegacyHomes` does not know shared homes, or directories without a location.
///
/// System accounts have no assigned uid, so their homes are not affected.
public record LegacyUids(Accounts accounts) implements LegacyState {
    private static final Logger log = LoggerFactory.getLogger(LegacyUids.class);
    /// With shared homes, the node's own copy is read, because the file server may hang.
    private static final List<String> FILES = List.of("uids", "uids-copy");
    /// Shows that Carrel has run with this state directory. Import this state before the ledger is opened.
    private static final Path LEDGER = Path.of("ledger", "ledger.db");

    /// The files stay in use.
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
