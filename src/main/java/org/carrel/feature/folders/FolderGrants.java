package org.carrel.feature.folders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.config.OutdatedSettings;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;

/// Records which session has which folders, and stops a session whose user may no longer have one of them. Linux cannot
/// take a group away from a running process. The records are files, because sessions outlive Carrel.
final class FolderGrants {
    /// A session can be launched just before it appears in the agent's view, so one absence proves nothing.
    private static final int MAX_ABSENCES = 60;

    private final Map<SessionId, Integer> absences = new HashMap<>();
    private final Path directory;
    private final Supplier<List<FolderSettings>> settings;
    private final UserStatus.Lookup users;
    private final Map<SessionId, Granted> grants = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};

    /// The content of one session's file.
    record Granted(List<GroupFolder> folders) {}

    /// Stops a session on this node.
    interface Stopper {
        void stop(SessionId id, End reason) throws InterruptedException;
    }

    FolderGrants(Path directory, Supplier<List<FolderSettings>> settings, UserStatus.Lookup users) throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.users = users;
        if (Files.notExists(directory)) return;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = String.valueOf(file.getFileName());
                if (SessionId.isWellFormed(name))
                    grants.put(new SessionId(name), Json.readResponse(Files.readAllBytes(file), Granted.class));
            }
        }
    }

    /// Calls the listener after each new grant, and at once if there are grants already.
    void subscribe(Runnable onGrant) {
        listener = onGrant;
        if (!grants.isEmpty()) onGrant.run();
    }

    void add(SessionId id, List<GroupFolder> folders) throws IOException {
        Granted granted = new Granted(folders);
        AtomicFile.replace(Files.createDirectories(directory).resolve(id.value()), Json.bytes(granted));
        grants.put(id, granted);
        listener.run();
    }

    /// Returns the sessions that have each writable folder.
    Map<Owner, Set<SessionId>> writers() {
        Map<Owner, Set<SessionId>> writers = new HashMap<>();
        grants.forEach((id, granted) -> {
            for (GroupFolder folder : granted.folders())
                if (folder.writable())
                    writers.computeIfAbsent(folder.owner(), _ -> new HashSet<>())
                            .add(id);
        });
        return writers;
    }

    /// Checks all sessions once. Only one thread at a time may call this method.
    /// @return whether any session still has folders
    boolean enforce(OutdatedSettings outdated, Function<SessionId, Optional<Session>> sessions, Stopper stopper)
            throws IOException, InterruptedException {
        for (var grant : grants.entrySet()) {
            SessionId id = grant.getKey();
            Optional<Session> session = sessions.apply(id);
            if (session.isEmpty() && absences.merge(id, 1, Integer::sum) < MAX_ABSENCES) continue;
            if (session.isEmpty() || !session.get().state().isLive()) {
                grants.remove(id);
                absences.remove(id);
                Files.deleteIfExists(directory.resolve(id.value()));
            } else if (!(session.get().state() instanceof SessionState.Draining)) {
                Optional<GroupFolder> lost = lostFolder(session.get(), grant.getValue(), outdated);
                if (lost.isPresent())
                    stopper.stop(
                            id,
                            End.Stopped.withReason(
                                    "an administrator",
                                    "you no longer have access to the group folder "
                                            + lost.get().name()));
            }
        }
        return !grants.isEmpty();
    }

    private Optional<GroupFolder> lostFolder(Session session, Granted granted, OutdatedSettings outdated) {
        UserStatus user = users.of((UserId) session.owner(), session.account());
        return granted.folders().stream()
                // Outdated settings must not stop a session, but no revision gives a folder to a disabled user.
                .filter(folder -> !(user instanceof UserStatus.Active && outdated.covers("folders." + folder.name())))
                .filter(folder -> settings.get().stream()
                        .noneMatch(it -> it.folder().equals(folder) && AccessPolicy.mayKeepFolder(user, it.groups())))
                .findFirst();
    }
}
