package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Published;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Resources;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.domain.app.LogReaders;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.access.PathModeRule;

/// The apps of the settings, and behind them the published ones, each as its live version. Two names of sessions mean
/// another version: `version-3` for its owners' previews, and that of a trial. An app of the settings wins over a
/// published one of its name.
///
/// What keeps a published app from running on this machine is said only of a session that is to begin here: another
/// machine may run it.
public final class PublishedCatalog implements AppCatalog, PathModeRule {
    private static final String TRIAL = "trial-";
    private static final Pattern PREVIEW = Pattern.compile(AppVersion.PREVIEW + "[0-9]+");

    private final Parts parts;
    private final Map<SessionKey, Trial> trials = new ConcurrentHashMap<>();
    private volatile Offer offer = new Offer(PublishedAppStore.Snapshot.NONE, Map.of(), Map.of());
    private volatile Names names = new Names(Set.of(), offer, Set.of());

    /// @param groups   of a user, now; never blocks
    /// @param pathMode no session has an origin of its own
    public record Parts(
            AppCatalog ofSettings,
            PublishedAppStore book,
            ReleaseFiles files,
            ReleaseKeeper keeper,
            Toolchain toolchain,
            PublishingRules rules,
            Function<Owner, Set<String>> groups,
            boolean pathMode) {}

    /// Rebuilt when an app or an account has changed.
    /// @param claims the app at each address; if there is none, the last app that was deleted there
    private record Offer(
            PublishedAppStore.Snapshot source, Map<AppId, PublishedApp> claims, Map<AppId, Entry> entries) {}

    /// Made anew when the settings or the book have changed.
    private record Names(Set<AppId> ofSettings, Offer offer, Set<AppId> all) {}

    private record Trial(PublishedApp app, Release release) {}

    public PublishedCatalog(Parts parts) {
        this.parts = parts;
    }

    private Offer offer() {
        PublishedAppStore.Snapshot source = parts.book().snapshot();
        Offer last = offer;
        if (last.source() == source) return last;
        Map<AppId, PublishedApp> claims = new LinkedHashMap<>();
        for (PublishedApp app : source.byGuid().values())
            claims.merge(app.app(), app, (older, newer) -> older.deleted() ? newer : older);
        Map<AppId, Entry> entries = new LinkedHashMap<>();
        claims.forEach((id, app) ->
                usual(app).ifPresent(release -> entries.put(id, new Entry(app(app, release), Optional.empty()))));
        Offer made = new Offer(source, claims, entries);
        offer = made;
        return made;
    }

    /// Its owners see the newest until one is live.
    private static Optional<Release> usual(PublishedApp app) {
        return app.history().live().or(() -> app.history().built().findFirst()).flatMap(AppVersion::release);
    }

    /// Placement knows only the usual version of an app, so that version decides about storage for previews too.
    private App app(PublishedApp app, Release release) {
        return app(
                app, release, Hosting.of(usual(app).orElse(release).runtime()).storage());
    }

    private App app(PublishedApp app, Release release, boolean hasStorage) {
        Hosting wanted = Hosting.of(release.runtime());
        Path directory = parts.files().app(release);
        Toolchain.Command command =
                parts.toolchain().command(release, directory, parts.files().library(release));
        Resources usual = parts.rules().demand();
        long memory = Math.min(usual.memoryBytes(), command.memoryBytes().orElse(Long.MAX_VALUE));
        boolean runsCode = command.memoryBytes().isEmpty();
        Launching launching = Launching.ORDINARY
                .with(new Hosting(hasStorage, wanted.workingCopy() && runsCode, wanted.wholeQuery()))
                .withMemoryLimit(parts.rules().memoryLimit().orElse(usual.memoryBytes()))
                .of(new Published(app.guid(), release.name(), app.variables().values()));
        return new App(
                        app.app(),
                        command.kind(),
                        app.names().shown(),
                        app.description(),
                        Optional.of(directory.toString()),
                        command.words(),
                        command.environment(),
                        new Resources(usual.cpuMillis(), memory),
                        app.audience(parts.pathMode()),
                        IdlePolicy.DEFAULT,
                        parts.rules().startTimeout())
                .launched(launching)
                .with(wanted.storage() && !hasStorage ? Map.of(Hosting.DATA_DIRECTORY, ".") : Map.of());
    }

    private Set<AppId> ofSettings() {
        return Stream.concat(
                        parts.ofSettings().ids().stream(), machines().stream().map(MachineApp::id))
                .collect(Collectors.toSet());
    }

    private boolean isOfSettings(AppId id) {
        return parts.ofSettings().ids().contains(id)
                || machines().stream().anyMatch(it -> it.id().equals(id));
    }

    /// Names that this app can't have: links to a deleted one of somebody else's must lead nowhere.
    Set<AppId> taken(String guid, UserId publisher) {
        Set<AppId> taken = new HashSet<>(ofSettings());
        offer().claims().forEach((id, app) -> {
            if (!app.guid().equals(guid) && !(app.deleted() && app.owners().contains(publisher))) taken.add(id);
        });
        return taken;
    }

    /// Whether sessions of its name are its own.
    boolean hasItsName(PublishedApp app) {
        return claim(app.app()).filter(it -> it.guid().equals(app.guid())).isPresent();
    }

    /// The app that a session runs, even if the app was deleted or has moved. Sessions that an earlier version started
    /// have no GUID, so their address must do.
    Optional<PublishedApp> appOf(Session session) {
        if (session.publishedApp().isPresent())
            return parts.book().findIncludingDeleted(session.publishedApp().get());
        return claim(session.app()).filter(app -> !app.created().isAfter(session.since()));
    }

    private Optional<PublishedApp> claim(AppId id) {
        return Optional.ofNullable(offer().claims().get(id)).filter(_ -> !isOfSettings(id));
    }

    @Override
    public List<Entry> entries() {
        Map<AppId, Entry> published = offer().entries();
        if (published.isEmpty()) return parts.ofSettings().entries();
        Set<AppId> taken = ofSettings();
        return Stream.concat(
                        parts.ofSettings().entries().stream(),
                        published.values().stream()
                                .filter(it -> !taken.contains(it.app().id())))
                .toList();
    }

    @Override
    public Set<AppId> ids() {
        Set<AppId> ofSettings = parts.ofSettings().ids();
        Offer published = offer();
        Names known = names;
        if (known.offer() == published && known.ofSettings().equals(ofSettings)) return known.all();
        Set<AppId> all = new HashSet<>(ofSettings);
        all.addAll(published.entries().keySet());
        Names made = new Names(ofSettings, published, Collections.unmodifiableSet(all));
        names = made;
        return made.all();
    }

    @Override
    public Optional<App> definition(AppId id) {
        return parts.ofSettings().definition(id).or(() -> find(id).map(Entry::app));
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return parts.ofSettings()
                .find(id)
                .or(() -> claim(id).map(_ -> offer().entries().get(id)));
    }

    @Override
    public Optional<Entry> find(SessionKey key) {
        Trial trial = trials.get(key);
        if (trial != null) return Optional.of(new Entry(app(trial.app(), trial.release(), false), Optional.empty()));
        Optional<PublishedApp> published = claim(key.app());
        if (published.isEmpty()) return parts.ofSettings().find(key);
        PublishedApp app = published.get();
        if (!PREVIEW.matcher(key.name()).matches()) return usual(app).map(release -> here(app, release));
        if (!app.owners().contains(key.owner())
                && !parts.groups().apply(key.owner()).contains(Audience.ADMINISTRATORS))
            return hindered(key, "only the app's owners can choose a version; open the app from the portal");
        return app.history()
                .built()
                .filter(it -> it.previewName().equals(key.name()))
                .findFirst()
                .flatMap(AppVersion::release)
                .map(release -> here(app, release))
                .or(() -> hindered(
                        key,
                        "this version does not exist or was not built; see"
                                + " the app's page for the available versions"));
    }

    private Entry here(PublishedApp app, Release release) {
        return new Entry(app(app, release), parts.keeper().obstacle(release));
    }

    private Optional<Entry> hindered(SessionKey key, String why) {
        return find(key.app()).map(entry -> new Entry(entry.app(), Optional.of(why)));
    }

    /// Until `untry`, a session of the key begins with a release that isn't in the book.
    SessionKey tryOut(PublishedApp app, Deployment deployment, Release release) {
        SessionKey key = new SessionKey(deployment.by(), app.app(), TRIAL + deployment.id());
        trials.put(key, new Trial(app, release));
        return key;
    }

    /// A trial runs on the node that has built the version, so it cannot use the app's storage.
    @Override
    public Optional<Owner> storageOf(SessionKey key) {
        return trials.containsKey(key) ? Optional.empty() : AppCatalog.super.storageOf(key);
    }

    public static boolean isTrial(SessionKey key) {
        return key.name().matches(TRIAL + "[0-9a-f]{16}");
    }

    void untry(SessionKey key) {
        trials.remove(key);
    }

    @Override
    public boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        Release release = Stream.concat(
                        trials.values().stream().map(Trial::release),
                        parts.book().find(published.guid()).stream()
                                .flatMap(app -> app.history().built())
                                .flatMap(version -> version.release().stream()))
                .filter(it -> it.name().equals(published.release()))
                .findFirst()
                .orElseThrow(() -> new IOException("this version of the app was deleted"));
        return parts.keeper().awaitRunnable(release, wait);
    }

    @Override
    public Optional<SessionVersion> versionOf(Session session) {
        return session.release()
                .filter(_ -> !isTrial(session.key()))
                .flatMap(release -> appOf(session)
                        .map(app -> SessionVersion.of(
                                app.history(), release, session.key().name())));
    }

    @Override
    public Optional<LogReaders> logReaders(Session session) {
        if (session.publishedApp().isEmpty() && claim(session.app()).isEmpty()) return Optional.empty();
        // Without a GUID, the session could be of either app that was published at a contested address.
        boolean isAmbiguous = session.publishedApp().isEmpty() && parts.book().isContested(session.app());
        return Optional.of(appOf(session)
                .filter(_ -> !isAmbiguous)
                .map(app -> LogReaders.of(app, session))
                .orElse(LogReaders.NO_OWNERS));
    }

    @Override
    public boolean allows(AppId app, Owner user) {
        PublishedApp published = offer().claims().get(app);
        return published == null || published.mayShareOriginFor(user) || isOfSettings(app);
    }

    @Override
    public List<MachineApp> machines() {
        return parts.ofSettings().machines();
    }

    @Override
    public Allowance allowance(App app, Owner user) {
        return parts.ofSettings().allowance(app, user);
    }

    @Override
    public Optional<String> countedWith(Owner user) {
        return parts.ofSettings().countedWith(user);
    }

    @Override
    public Optional<Logo> logo(AppId id) {
        return parts.ofSettings().logo(id);
    }
}
