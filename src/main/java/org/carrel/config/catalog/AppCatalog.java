package org.carrel.config.catalog;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Listing;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;

/// Provides the current apps and the users' limits for them. The content can change without a restart.
public interface AppCatalog {
    List<Entry> entries();

    /// Returns the IDs of all apps. This method is called at every step of placing a session, so it must be fast.
    /// Implementations should skip the check of whether each app can start.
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

    /// Adds a listener for changes of the apps in the settings and in the apps directory. Published apps and courses do
    /// not call the listener.
    /// @param listener must not block
    default void onReload(Runnable listener) {}

    /// Returns whether any app runs on an engine, such as Kubernetes or Slurm.
    default boolean hasEngineApps() {
        return ids().stream().flatMap(id -> definition(id).stream()).anyMatch(App::runsOnEngine);
    }

    /// Returns the app that a session with this key would run on this node. For a published app, the session's name
    /// can select a version other than the live one.
    default Optional<Entry> find(SessionKey key) {
        return find(key.app());
    }

    /// Waits for a published app's files, and returns whether they are on this node.
    /// @throws IOException if the files cannot be fetched or cannot run on this node
    default boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        throw new IOException("publishing is not available on this node");
    }

    /// Waits for the packages of the app's environment, and returns whether they are on this node.
    /// @throws IOException if the packages cannot be fetched or cannot run on this node
    default boolean awaitEnvironment(App app, Duration wait) throws IOException, InterruptedException {
        return true;
    }

    /// Returns who may read the log of a published app's session, even if the app was deleted.
    /// @return empty if the app is not a published app. The log then belongs to the session's user
    default Optional<LogReaders> logReaders(Session session) {
        return Optional.empty();
    }

    /// @return empty unless the session is known to run a version of a published app
    default Optional<SessionVersion> versionOf(Session session) {
        return Optional.empty();
    }

    /// Returns the stable path, with a trailing slash, of the published API that the session runs.
    default Optional<String> apiPathOf(Session session) {
        return Optional.empty();
    }

    /// Returns the apps that give each user a pool machine; see `MachineApp`.
    default List<MachineApp> machines() {
        return List.of();
    }

    /// @return empty if the app does not exist or the user may not use it; the two cases are deliberately
    ///     indistinguishable
    default Optional<MachineApp> machine(String id, Principal principal) {
        return machines().stream()
                .filter(app -> app.id().value().equals(id) && app.audience().includes(principal))
                .findFirst();
    }

    /// Returns the user's limits for the app, which combine the rules of the app and of the user's groups.
    default Allowance allowance(App app, Owner user) {
        return GroupRules.NONE.of(app, user, Set.of());
    }

    /// Returns the user's quota group, if any. The user's sessions count toward that group's shared limit.
    default Optional<String> quotaGroup(Owner user) {
        return Optional.empty();
    }

    /// Returns empty unless the app is published.
    default Optional<Listing> listing(AppId id) {
        return Optional.empty();
    }

    /// Returns when the last run of a published report ended, if that run failed.
    default Optional<Instant> runFailedAt(AppId id) {
        return Optional.empty();
    }

    /// Returns why an update failed on this node, if the app still runs from its previous files.
    default Optional<String> updateError(AppId id) {
        return Optional.empty();
    }

    /// Returns the logo that an administrator or an owner provided for the app.
    default Optional<Logo> logo(AppId id) {
        return Optional.empty();
    }

    /// @param file an image file that is small enough to read into memory
    /// @param type the media type, such as `image/png`
    /// @param version is added to the logo's URL, so that browsers show a new logo at once
    record Logo(Path file, String type, Optional<String> version) {
        public Logo(Path file, String type) {
            this(file, type, Optional.empty());
        }
    }

    /// @param problem the reason why the app cannot start on this node and how to fix it, or empty if the app can
    ///     start
    record Entry(App app, Optional<Message> problem) {}

    /// Returns the owner of the persistent storage directory that a session with this key uses.
    default Optional<Owner> storageOf(SessionKey key) {
        return definition(key.app()).flatMap(App::storage);
    }
}
