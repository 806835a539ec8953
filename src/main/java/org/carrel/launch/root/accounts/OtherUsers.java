package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.NamedUsersFile;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionUids;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Names the users of a `NamedUsersFile` in a session, and the session's user in theirs (docs/adr/0152).
/// Users with a system account are skipped, because the machine already names them.
/// @param uids the uid assignments, if each user has a separate uid
public record OtherUsers(Directories directories, Optional<Uids> uids, SessionUids sessions) {
    private static final Logger log = LoggerFactory.getLogger(OtherUsers.class);

    /// Returns the passwd lines of the listed users, by uid. This method assigns no uid, and does not block.
    /// @param files a session's startup files
    public Map<Integer, String> entries(Map<String, String> files) {
        Map<Integer, String> entries = new TreeMap<>();
        NamedUsersFile.read(files)
                .forEach(user -> uids.flatMap(all -> all.cached(user))
                        .filter(Uids::isInCarrelRange)
                        .ifPresent(uid -> entries.put(uid, PasswdFiles.otherUser(user.value(), uid))));
        return entries;
    }

    /// Call this method after `PasswdOverlay.prepare`. If two users get their uids at the same time, one of the
    /// two starts then finds both the other user's uid and that user's file.
    public void exchangeNames(SessionDirectory session, Account user, Map<String, String> files) {
        Map<Integer, String> entries = entries(files);
        if (entries.isEmpty()) return;
        try {
            PasswdOverlay.append(session, String.join("", entries.values()));
            if (!Uids.isInCarrelRange(user.uid())) return;
            String line = PasswdFiles.otherUser(user.name(), user.uid());
            for (Map.Entry<SessionId, Integer> other : sessions.current().entrySet())
                if (entries.containsKey(other.getValue()))
                    PasswdOverlay.append(SessionDirectory.of(directories, other.getKey()), line);
        } catch (IOException failed) {
            log.warn("could not add user names to sessions user={} reason={}", user.name(), failed.toString());
        }
    }
}
