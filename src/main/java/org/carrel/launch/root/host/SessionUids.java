package org.carrel.launch.root.host;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.carrel.domain.session.SessionId;

/// Lists the sessions that may have processes, with their uids. A session has a socket directory from before
/// its first process starts until after its last one is killed. This class is thread-safe.
///
/// Each call lists the run directory, because another starter can add sessions during a hot restart. The uid
/// of a session never changes, so it is read only once.
public final class SessionUids {
    private final Directories directories;
    private volatile Map<SessionId, Integer> known = Map.of();

    public SessionUids(Directories directories) {
        this.directories = directories;
    }

    public Map<SessionId, Integer> current() throws IOException {
        Map<SessionId, Integer> before = known;
        Map<SessionId, Integer> found = new HashMap<>();
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(directories.run())) {
            for (Path socket : sockets) {
                String name = String.valueOf(socket.getFileName());
                if (!SessionId.isWellFormed(name)) continue;
                SessionId id = new SessionId(name);
                Integer cached = before.get(id);
                int uid = cached != null
                        ? cached
                        : SessionDirectory.of(directories, id).uid().orElse(0);
                // A directory that is still being created belongs to root.
                if (uid != 0) found.put(id, uid);
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException("could not list " + directories.run(), e);
        }
        known = found;
        return Collections.unmodifiableMap(found);
    }
}
