package org.carrel.config.catalog;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.LogReaders;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;

/// The apps of the moment, and what users may have of them; changes without restart.
public interface AppCatalog {
    List<Entry> entries();

    /// Of all entries. Asked in every step of every placement, so it should look for no obstacles.
    default Set<AppId> ids() {
        return entries().stream().map(entry -> entry.app().id()).collect(Collectors.toSet());
    }

    default Optional<Entry> find(AppId id) {
        return entries().stream().filter(entry -> entry.app().id().equals(id)).findFirst();
    }

    /// The app as it is configured or published. Unlike `find`, this never waits for the app's files, so access checks
    /// use it.
    default Optional<App> definition(AppId id) {
        return find(id).map(Entry::app);
    }

    /// What this very session would begin with on this machine: of a published app its name may mean another version.
    default Optional<Entry> find(SessionKey key) {
        return find(key.app());
    }

    /// Whether a published app's files are on this machine, after a wait for them.
    /// @throws IOException when they can't be had, or don't run here
    default boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        throw new IOException("publishing is not available on this node");
    }

    /// Of a session of a published app, also of a deleted one.
    /// @return empty for others: their log is their user's
    default Optional<LogReaders> logReaders(Session session) {
        return Optional.empty();
    }

    /// @return empty unless the session is known to run a version of a published app
    default Optional<SessionVersion> versionOf(Session session) {
        return Optional.empty();
    }

    /// Apps that no node starts: see `MachineApp`.
    default List<MachineApp> machines() {
        return List.of();
    }

    /// @return empty when there is no such app, or not for this asker: the same answer
    default Optional<MachineApp> machine(String id, Principal asker) {
        return machines().stream()
                .filter(app -> app.id().value().equals(id) && app.audience().includes(asker))
                .findFirst();
    }

    /// What this user may have of the app, by the rules of the app and of the user's groups.
    default Allowance allowance(App app, Owner user) {
        return GroupRules.NONE.of(app, user, Set.of());
    }

    /// The group in which this user's sessions are counted, where its members have a limit together.
    default Optional<String> countedWith(Owner user) {
        return Optional.empty();
    }

    /// The picture that an administrator gave an app.
    default Optional<Logo> logo(AppId id) {
        return Optional.empty();
    }

    /// @param file small enough to be read whole
    /// @param type of its content, such as `image/png`
    record Logo(Path file, String type) {}

    /// @param obstacle why it can't be started here, with the next step; empty when it can
    record Entry(App app, Optional<String> obstacle) {}

    /// The owner of the lasting directory that a session with this key uses.
    default Optional<Owner> storageOf(SessionKey key) {
        return definition(key.app()).flatMap(App::storage);
    }
}
