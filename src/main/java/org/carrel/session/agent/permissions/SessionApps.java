package org.carrel.session.agent.permissions;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AppPermissions;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.kind.KindDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the audience and the home directory of each session on this node, also after the session's app has left
/// the catalog (docs/adr/0084).
public final class SessionApps {
    private static final Logger log = LoggerFactory.getLogger(SessionApps.class);

    private final AgentContext agentContext;
    private final Views views;
    private final AppCatalog catalog;
    private final Map<SessionId, RememberedApp> remembered = new ConcurrentHashMap<>();
    private final Map<SessionId, RememberedApp> saved = new ConcurrentHashMap<>();
    private final Set<SessionId> unsaved = ConcurrentHashMap.newKeySet();

    /// Create this object after the running sessions have been adopted.
    public SessionApps(AgentContext agentContext, Views views, AppCatalog catalog) {
        this.agentContext = agentContext;
        this.views = views;
        this.catalog = catalog;
        for (SessionId id : agentContext.runtimes().keySet())
            RememberedAppFile.read(agentContext.journal().directory(id)).ifPresent(app -> saved.put(id, app));
        remembered.putAll(saved);
    }

    /// Remembers the app with which a session was reserved, because the session may wait in the queue.
    public void recordStart(Session session, App app) {
        remembered.put(session.id(), describe(session, app));
    }

    /// Returns the current rights of the session's app, or else the last known rights. Never blocks.
    public AppPermissions rightsOf(Session session) {
        RememberedApp last = remembered(session);
        Optional<AppPermissions> current =
                find(session.app(), last.publishedApp()).map(AppPermissions::of);
        current.filter(rights -> !rights.audience().isUndecided())
                .ifPresent(rights -> remembered.replace(session.id(), last, last.with(rights.audience())));
        return current.orElseGet(() -> AppPermissions.ofMissingApp(last.audience(), last.publishedApp()));
    }

    /// See `Agent.homesOf`.
    public Set<Owner> homesOf(SessionKey key) {
        List<Session> local = views.current()
                .table()
                .ofKey(key)
                .filter(it -> it.state().isLive())
                .toList();
        if (local.isEmpty() && catalog.definition(key.app()).isEmpty())
            return RememberedApp.unknown(key, Optional.empty()).homes();
        return local.stream().flatMap(it -> remembered(it).homes().stream()).collect(Collectors.toSet());
    }

    private RememberedApp remembered(Session session) {
        return remembered.computeIfAbsent(session.id(), _ -> fromCatalog(session));
    }

    /// COMPAT(0.10.0): Carrel 0.10.0 saved nothing about a session's app, and the first releases not even the GUID.
    private RememberedApp fromCatalog(Session session) {
        Optional<String> guid = session.publishedApp();
        Optional<App> app = guid.isPresent() ? find(session.app(), guid) : catalog.definition(session.app());
        return app.map(it -> describe(session, it)).orElseGet(() -> RememberedApp.unknown(session.key(), guid));
    }

    /// Compares GUIDs, because a published app can move to another address or take over that of a removed app.
    private Optional<App> find(AppId address, Optional<String> guid) {
        Optional<App> atAddress = definition(address, guid);
        if (atAddress.isPresent() || guid.isEmpty()) return atAddress;
        return catalog.ids().stream()
                .flatMap(id -> definition(id, guid).stream())
                .findFirst();
    }

    private Optional<App> definition(AppId address, Optional<String> guid) {
        return catalog.definition(address)
                .filter(app -> AppPermissions.of(app).publishedApp().equals(guid));
    }

    private RememberedApp describe(Session session, App app) {
        KindDriver driver = agentContext.kinds().get(app.kind());
        boolean hasHome = driver != null && driver.keepsFiles(app) && !app.runsOnEngine();
        Set<Owner> homes = hasHome ? Set.of(app.storage().orElse(session.owner())) : Set.of();
        return new RememberedApp(app.audience(), AppPermissions.of(app).publishedApp(), homes);
    }

    /// Saves what has changed for these sessions, and repeats the writes that have failed. Only one thread at a time
    /// may call this method.
    public void save(Collection<Session> sessions) {
        for (SessionId id : List.copyOf(unsaved)) views.current().session(id).ifPresent(this::save);
        sessions.forEach(this::save);
    }

    private void save(Session session) {
        if (!session.state().isLive()) return;
        SessionId id = session.id();
        Audience audience = rightsOf(session).audience();
        RememberedApp app = (audience.isUndecided()
                        ? remembered(session)
                        : remembered(session).with(audience))
                .limitedTo(session);
        // A session without a record has no directory yet. Its launch is another change.
        if (app.equals(saved.get(id))
                || !Files.isDirectory(agentContext.journal().directory(id))) return;
        try {
            saved.remove(id);
            RememberedAppFile.write(agentContext.journal().directory(id), app);
            saved.put(id, app);
            unsaved.remove(id);
        } catch (IOException failed) {
            if (unsaved.add(id))
                log.warn("could not save a session's audience and home session={} cause={}", id, failed.toString());
        }
    }

    /// Forgets the sessions that this node no longer lists.
    void forgetRemoved() {
        remembered.keySet().removeIf(id -> views.current().session(id).isEmpty());
        saved.keySet().retainAll(remembered.keySet());
        unsaved.retainAll(remembered.keySet());
    }
}
