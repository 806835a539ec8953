package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.SecretValue;
import org.carrel.feature.publishing.model.AppAddress;
import org.carrel.feature.publishing.model.AppLabels;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Requirements;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.base.audit.Audit;
import org.carrel.session.Sessions;

/// Who may do what to a published app. Its owners may all, as long as they may publish; administrators all but put code
/// or variables into it. There are at most `MOST` apps, and `MOST_OF_ONE` of one publisher.
public final class PublishedApps implements Publishing {
    static final int MOST = 500;
    static final int MOST_OF_ONE = 100;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Parts parts;
    private final PublishedAppStore book;

    /// @param sessions of the whole cluster
    /// @param isHeard  whether other nodes believe this one
    /// @param pathMode no session has an origin of its own
    public record Parts(
            SharedBook shared,
            PublishedCatalog catalog,
            ArchiveStore archives,
            Toolchain toolchain,
            Deployments deployments,
            Sessions sessions,
            PublishingRules rules,
            BooleanSupplier isHeard,
            boolean pathMode,
            Audit audit,
            InstantSource time) {}

    public PublishedApps(Parts parts) {
        this.parts = parts;
        this.book = parts.shared().book();
    }

    @Override
    public boolean mayPublish(Principal who) {
        return parts.rules().mayPublish(who);
    }

    @Override
    public void requirePublisher(Principal who) throws PublishRefusal {
        if (mayPublish(who)) return;
        String how = parts.rules().publishers().groups().stream()
                .sorted()
                .findFirst()
                .map(group -> "add you to the group " + group)
                .orElse("add you to publishing.users");
        throw new PublishRefusal(
                403, who.user() + " does not have permission to publish apps; ask an administrator to " + how);
    }

    @Override
    public long mostBytes() {
        return parts.rules().sizeBytes();
    }

    @Override
    public boolean isPathMode() {
        return parts.pathMode();
    }

    @Override
    public List<PublishedApp> managed(Principal who) {
        return book.all().stream()
                .filter(app -> who.isAdmin() || app.owners().contains(who.user()))
                .toList();
    }

    @Override
    public PublishedApp find(Principal who, String name) throws PublishRefusal {
        return parts.shared()
                .awaited(() -> named(managed(who), name))
                .orElseThrow(() -> new PublishRefusal(404, "the app does not exist, or you are not one of its owners"));
    }

    private static Optional<PublishedApp> named(List<PublishedApp> apps, String name) {
        return Stream.<Function<PublishedApp, String>>of(
                        PublishedApp::guid,
                        app -> Integer.toString(app.id()),
                        app -> app.app().value())
                .flatMap(called -> apps.stream().filter(app -> called.apply(app).equals(name)))
                .findFirst();
    }

    @Override
    public Optional<PublishedApp> byGuid(String guid) {
        return book.find(guid);
    }

    private PublishedApp changeable(Asker asker, String name) throws PublishRefusal {
        PublishedApp app = find(asker.who(), name);
        requireHeard();
        // root at the node's own socket administers, and is in no group
        if (!asker.who().isAdmin()) requirePublisher(asker.who());
        return app;
    }

    /// Who gives it code or variables can read those it has.
    private PublishedApp owned(Asker asker, String name) throws PublishRefusal {
        PublishedApp app = changeable(asker, name);
        if (app.owners().contains(asker.who().user())) return app;
        throw new PublishRefusal(
                403, "only the app's owners can do this; you can add yourself as an owner on the app's page");
    }

    private void requireHeard() throws PublishRefusal {
        if (!parts.isHeard().getAsBoolean())
            throw new PublishRefusal(
                    409,
                    "this server only runs sessions and does not accept uploads;"
                            + " publish to a server that hosts the portal");
    }

    @Override
    public PublishedApp create(Asker asker, String name, String title) throws PublishRefusal, InterruptedException {
        requirePublisher(asker.who());
        requireHeard();
        UserId publisher = asker.who().person();
        PublishedApp made;
        synchronized (this) {
            if (book.countPublishedBy(publisher) >= MOST_OF_ONE)
                throw new PublishRefusal(
                        409,
                        "you have reached the limit of " + MOST_OF_ONE
                                + " published apps; delete an app that is no longer needed");
            if (book.all().size() >= MOST)
                throw new PublishRefusal(
                        409,
                        "the cluster has reached the limit of " + MOST
                                + " published apps; ask an administrator to delete unused apps");
            String guid = UUID.randomUUID().toString();
            AppNames names = names(guid, publisher, name, title);
            made = parts.shared()
                    .create(AppRecord.create(
                            guid, newId(), book.accounts().idOf(publisher), names, now(), book.writer()));
        }
        note(asker, Audit.What.PUBLISHED_CHANGED, made, "change", "made");
        return made;
    }

    private AppNames names(String guid, UserId asker, String name, String title) throws PublishRefusal {
        if (!name.isEmpty()
                && book.all().stream()
                        .filter(app -> !app.guid().equals(guid) && app.owners().contains(asker))
                        .anyMatch(app -> app.names().name().equals(name)))
            throw new PublishRefusal(
                    409,
                    "you already have an app with this name; publish to"
                            + " the existing app, or choose a different name");
        try {
            return AppNames.of(name, title, parts.catalog().taken(guid, asker));
        } catch (IllegalArgumentException senseless) {
            throw new PublishRefusal(400, String.valueOf(senseless.getMessage()));
        }
    }

    /// Nine digits, which R holds as an integer; not ending in 0, since it would write 1e+08.
    private static int newId() {
        return RANDOM.nextInt(10_000_000, 100_000_000) * 10 + RANDOM.nextInt(1, 10);
    }

    @Override
    public PublishedApp rename(Asker asker, String app, String name, String title)
            throws PublishRefusal, InterruptedException {
        PublishedApp found = changeable(asker, app);
        AppNames old = found.names();
        String next = name.isEmpty() ? old.name() : name;
        // two of one name come of being made an owner, and keep nobody from publishing
        names(found.guid(), asker.who().person(), next.equals(old.name()) ? "" : next, title);
        String shown = title.isEmpty() ? old.title() : title;
        AppNames names = found.history().deployments().isEmpty()
                ? AppNames.of(next, shown, parts.catalog().taken(found.guid(), found.publisher()))
                : new AppNames(next, shown, old.app());
        if (names.equals(old)) return found;
        PublishedApp changed = parts.shared().change(found, known -> known.named(names, book.writer()));
        note(asker, Audit.What.PUBLISHED_CHANGED, changed, "title", names.shown());
        return changed;
    }

    @Override
    public PublishedApp setVariables(Asker asker, String app, Map<String, Optional<SecretValue>> changes)
            throws PublishRefusal, InterruptedException {
        PublishedApp found = owned(asker, app);
        PublishedApp changed = parts.shared().change(found, known -> known.setting(changes, now(), book.writer()));
        if (!changed.variables().equals(found.variables()))
            note(
                    asker,
                    Audit.What.PUBLISHED_CHANGED,
                    changed,
                    "variables",
                    String.join(" ", new TreeSet<>(changes.keySet())));
        return changed;
    }

    @Override
    public PublishedApp permit(Asker asker, PublishedApp seen, Permissions wanted)
            throws PublishRefusal, InterruptedException {
        PublishedApp changed = parts.shared()
                .change(
                        changeable(asker, seen.guid()),
                        known -> known.permitting(
                                known.rights().permissions(book.accounts()).changed(seen.permissions(), wanted),
                                book.accounts(),
                                book.writer()));
        Permissions permissions = changed.permissions();
        String viewers = permissions.everybody()
                ? "everybody"
                : "users " + new TreeSet<>(permissions.users()) + ", groups " + new TreeSet<>(permissions.groups());
        note(
                asker,
                Audit.What.PUBLISHED_CHANGED,
                changed,
                "audience",
                "owners " + new TreeSet<>(permissions.owners()) + ", " + viewers);
        return changed;
    }

    @Override
    public PublishedApp trust(Asker asker, String app, boolean trusted) throws PublishRefusal, InterruptedException {
        PublishedApp found = changeable(asker, app);
        if (!asker.who().isAdmin()) throw new PublishRefusal(403, "only an administrator can mark an app as trusted");
        PublishedApp changed = parts.shared().change(found, known -> known.trusting(trusted, book.writer()));
        note(asker, Audit.What.PUBLISHED_CHANGED, changed, "trusted", trusted);
        return changed;
    }

    @Override
    public void delete(Asker asker, String app) throws PublishRefusal, InterruptedException {
        PublishedApp found = changeable(asker, app);

        parts.shared().change(found, AppRecord::delete);
        note(asker, Audit.What.PUBLISHED_DELETED, found, "title", found.names().shown());

        End because = End.Stopped.saying(asker.who().user().value(), "the app was deleted");
        for (Session session : parts.shared().others().view().withinReach().toList())
            if (session.state().isLive()
                    && parts.catalog()
                            .appOf(session)
                            .filter(it -> it.guid().equals(found.guid()))
                            .isPresent()) parts.sessions().stop(session.id(), because);
    }

    @Override
    public PublishedApp describe(Asker asker, String app, String description)
            throws PublishRefusal, InterruptedException {
        PublishedApp found = changeable(asker, app);
        if (description.length() > AppLabels.MAX_DESCRIPTION_LENGTH
                || description.chars().anyMatch(Character::isISOControl))
            throw new PublishRefusal(
                    400,
                    "a description must be one line of at most " + AppLabels.MAX_DESCRIPTION_LENGTH + " characters");
        if (description.equals(found.description())) return found;
        PublishedApp changed = parts.shared().change(found, known -> known.described(description, book.writer()));
        note(asker, Audit.What.PUBLISHED_CHANGED, changed, "description", description);
        return changed;
    }

    @Override
    public void stopSession(Asker asker, String app, String id) throws PublishRefusal, InterruptedException {
        PublishedApp found = changeable(asker, app);
        Session session = Optional.of(id)
                .filter(SessionId::isWellFormed)
                .map(SessionId::new)
                .flatMap(parts.shared().others().view()::session)
                .filter(it -> parts.catalog().appOf(it).map(PublishedApp::guid).equals(Optional.of(found.guid())))
                .orElseThrow(() -> new PublishRefusal(404, "session not found for this app"));
        if (parts.sessions()
                .stop(session.id(), new End.Stopped(asker.who().user().value()))
                .isEmpty())
            throw new PublishRefusal(503, "could not stop the session because its node is not responding");
        note(asker, Audit.What.SESSION_STOP, found, "session", id);
    }

    @Override
    public AppVersion upload(Asker asker, String app, InputStream bundle)
            throws PublishRefusal, IOException, InterruptedException {
        PublishedApp found = owned(asker, app);
        ArchiveStore.Stored<Requirements> stored = parts.archives().put(bundle, this::inspect);
        int id = newId();
        AccountId uploader = book.accounts().idOf(asker.who().person());
        PublishedApp changed = parts.shared()
                .change(
                        found,
                        known -> known.withUploaders(Set.of(uploader))
                                .with(known.history()
                                        .with(new AppVersion(
                                                id,
                                                known.history().nextNumber(),
                                                asker.who().person(),
                                                now(),
                                                stored.digest(),
                                                stored.bytes(),
                                                stored.checked(),
                                                Optional.empty()))));
        AppVersion version =
                changed.history().version(id).orElseThrow(() -> new PublishRefusal(404, "the app was deleted"));
        note(asker, Audit.What.PUBLISHED_CHANGED, changed, "uploaded", version.number());
        return version;
    }

    private Requirements inspect(Path bundle) throws PublishRefusal {
        return parts.toolchain()
                .inspect(BundleArchive.check(bundle, mostBytes())
                        .manifest()
                        .orElseThrow(() ->
                                new PublishRefusal(400, "the bundle has no manifest.json in its top-level directory")));
    }

    @Override
    public Deployment deploy(Asker asker, String app, OptionalInt version, boolean activates)
            throws PublishRefusal, InterruptedException {
        PublishedApp named = changeable(asker, app);
        PublishedApp found = parts.shared()
                .awaited(() -> book.find(named.guid())
                        .filter(it -> version.isEmpty()
                                || it.history().version(version.getAsInt()).isPresent()))
                .orElse(named);
        AppVersion wanted = (version.isPresent()
                        ? found.history().version(version.getAsInt())
                        : found.history().versions().stream().findFirst())
                .orElseThrow(() -> new PublishRefusal(
                        404,
                        "this version of the app does not exist; only the newest " + VersionHistory.VERSIONS_KEPT
                                + " versions are kept"));
        AppAddress address = AppAddress.of(parts.catalog().hasItsName(found) ? found.app() : freeAddress(found));
        found = parts.shared().change(found, known -> known.at(address, book.writer()));
        Deployment deployment =
                parts.deployments().begin(found, wanted, asker.who().person(), activates);
        note(asker, Audit.What.PUBLISHED_DEPLOYED, found, activates ? "version" : "preview", wanted.number());
        return deployment;
    }

    /// For an app whose address now belongs to an app in the settings.
    private AppId freeAddress(PublishedApp app) {
        Set<AppId> taken = parts.catalog().taken(app.guid(), app.publisher());
        return AppNames.of(app.names().name(), app.names().title(), taken).app();
    }

    @Override
    public Task await(Principal who, String deployment, int first, Duration wait)
            throws PublishRefusal, InterruptedException {
        return task(who, deployment, first, wait, true);
    }

    @Override
    public Task watch(Principal who, String deployment, int first, Duration wait)
            throws PublishRefusal, InterruptedException {
        return task(who, deployment, first, wait, false);
    }

    private Task task(Principal who, String id, int first, Duration wait, boolean isClient)
            throws PublishRefusal, InterruptedException {
        requireHeard();
        Duration bounded = wait.compareTo(PublishDesk.WAIT_MOST) < 0 ? wait : PublishDesk.WAIT_MOST;
        PublishedApp app = parts.shared()
                .awaited(() -> managed(who).stream()
                        .filter(it -> it.history().deployment(id).isPresent())
                        .findFirst())
                .orElseThrow(() -> new PublishRefusal(404, "the deployment does not exist, or its app was deleted"));
        return parts.deployments()
                .task(app, app.history().deployment(id).orElseThrow(), Math.max(first, 0), bounded, isClient);
    }

    private Instant now() {
        return parts.time().instant();
    }

    private void note(Asker asker, Audit.What what, PublishedApp app, String name, Object value) {
        parts.audit()
                .note(Audit.Entry.of(what, asker.who().user(), Audit.Entry.OK)
                        .with("app", app.app())
                        .with(name, value)
                        .asked(asker.head()));
    }
}
