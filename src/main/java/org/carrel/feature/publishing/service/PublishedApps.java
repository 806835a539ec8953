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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AccountNames;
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
import org.carrel.feature.publishing.model.VersionIds;
import org.carrel.session.Sessions;

/// Implements the operations on published apps and checks their permissions. Owners may do everything, as long as they
/// are allowed to publish. Administrators may do everything except upload code or set variables. There can be at most
/// `MAX_APPS` apps, and `MAX_APPS_PER_PUBLISHER` per publisher.
/// @param sessions the sessions of the whole cluster
public record PublishedApps(
        SynchronousAppStore shared,
        PublishedCatalog catalog,
        PublicApps publicApps,
        Pins pins,
        ItemRights items,
        SharedContent archives,
        Toolchain toolchain,
        Deployments deployments,
        Sessions sessions,
        Policy policy,
        Audit audit,
        InstantSource time)
        implements Publishing {
    static final int MAX_APPS = 1000;
    static final int MAX_APPS_PER_PUBLISHER = 100;

    private static final SecureRandom RANDOM = new SecureRandom();

    /// The conditions under which this node accepts apps.
    /// @param mayStillPublish false if a revision has taken away the right that `rules` give
    /// @param isGateway whether this node is a gateway. Other nodes accept changes to apps only from gateways
    /// @param pathMode whether all sessions share the portal's web origin
    public record Policy(
            PublishingRules rules, Predicate<Principal> mayStillPublish, BooleanSupplier isGateway, boolean pathMode) {}

    @Override
    public List<String> toolVersions(String tool) throws InterruptedException {
        return deployments.buildNodes().toolVersions(tool);
    }

    @Override
    public boolean mayPublish(Principal who) {
        return policy.rules().mayPublish(who) && policy.mayStillPublish().test(who);
    }

    @Override
    public UserId nameOf(Principal who) {
        return who.callingItem().map(items::authorOf).orElseGet(who::person);
    }

    @Override
    public void requirePublisher(Principal who) throws PublishRefusal {
        if (mayPublish(who)) return;
        if (who.callingItem().isPresent()) throw ItemRights.onlyPins();
        String how = policy.rules().publishers().groups().stream()
                .sorted()
                .findFirst()
                .map(group -> "add you to the group " + group)
                .orElse("add you to publishing.users");
        throw new PublishRefusal(
                403, who.user() + " does not have permission to publish apps; ask an administrator to " + how);
    }

    @Override
    public long maxBundleBytes() {
        return policy.rules().sizeBytes();
    }

    @Override
    public boolean isPathMode() {
        return policy.pathMode();
    }

    @Override
    public List<PublishedApp> managed(Principal who) {
        if (who.callingItem().isPresent())
            return items.writable(who.callingItem().get());
        return store().all().stream()
                .filter(app -> who.isAdmin() || app.owners().contains(who.user()))
                .toList();
    }

    @Override
    public PublishedApp find(Principal who, String name) throws PublishRefusal {
        if (Published.GUID.matcher(name).matches()) shared.awaitIssued(() -> store().findIncludingDeleted(name));
        return shared.awaitPresent(() -> named(managed(who), name))
                .orElseThrow(() -> who.callingItem()
                        .map(items::notWritable)
                        .orElseGet(() -> new PublishRefusal(
                                404,
                                Message.of(
                                        "publish.not-found",
                                        "the app does not exist, or you are not one of its owners"))));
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
    public PublishedApp findChangeable(Actor actor, String name) throws PublishRefusal {
        PublishedApp app = find(actor.who(), name);
        requireGateway();
        // Root on the node's local socket is an administrator, but belongs to no publisher group.
        if (!actor.who().isAdmin()) requirePublisher(actor.who());
        return app;
    }

    @Override
    public PublishedApp findOwned(Actor actor, String name) throws PublishRefusal {
        PublishedApp app = findChangeable(actor, name);
        if (app.owners().contains(actor.who().user())) return app;
        throw new PublishRefusal(
                403,
                Message.of(
                        "publish.owners-only",
                        "only the app's owners can do this; you can add yourself as an owner on the" + " app's page"));
    }

    /// Like [#findChangeable], but also accepts a content key for the pins that it may write.
    private PublishedApp findWritable(Actor actor, String name) throws PublishRefusal {
        if (!actor.isItem()) return findChangeable(actor, name);
        requireWriter(actor.who());
        return find(actor.who(), name);
    }

    private PublishedApp findForUpload(Actor actor, String name) throws PublishRefusal {
        return actor.isItem() ? findWritable(actor, name) : findOwned(actor, name);
    }

    @Override
    public boolean mayUpload(Actor actor, String name) {
        try {
            findForUpload(actor, name);
            return true;
        } catch (PublishRefusal _) {
            return false;
        }
    }

    private void requireWriter(Principal who) throws PublishRefusal {
        requirePublisher(who.callingItem().flatMap(items::activeAuthorOf).orElse(who));
        requireGateway();
    }

    private void requireGateway() throws PublishRefusal {
        if (!policy.isGateway().getAsBoolean())
            throw PublishRefusal.conflict("this server only runs sessions and does not accept uploads;"
                    + " publish to a server that hosts the portal");
    }

    @Override
    public PublishedApp create(Actor actor, String name, String title) throws PublishRefusal, InterruptedException {
        requireWriter(actor.who());
        UserId publisher = nameOf(actor.who());
        Optional<String> item = actor.who().callingItem();
        PublishedApp made;
        synchronized (this) {
            if (store().countPublishedBy(publisher) >= MAX_APPS_PER_PUBLISHER)
                throw PublishRefusal.conflict("you have reached the limit of " + MAX_APPS_PER_PUBLISHER
                        + " published apps; delete an app that is no longer needed");
            if (store().all().size() >= MAX_APPS)
                throw PublishRefusal.conflict("the cluster has reached the limit of " + MAX_APPS
                        + " published apps; ask an administrator to delete unused apps");
            String guid = UUID.randomUUID().toString();
            if (item.isPresent() && isTaken(guid, publisher, name)) throw items.nameTaken(item.get(), name);
            AppNames names = names(guid, publisher, name, title);
            AppRecord app =
                    AppRecord.create(guid, newId(), store().accounts().idOf(publisher), names, now(), store().writer());
            made = shared.create(item.isPresent() ? items.asPinOf(item.get(), app) : app);
        }
        auditChange(actor, made, "change", "made");
        return made;
    }

    private boolean isTaken(String guid, UserId actor, String name) {
        return !name.isEmpty()
                && store().all().stream()
                        .filter(app -> !app.guid().equals(guid) && app.owners().contains(actor))
                        .anyMatch(app -> app.names().name().equals(name));
    }

    private AppNames names(String guid, UserId actor, String name, String title) throws PublishRefusal {
        if (isTaken(guid, actor, name))
            throw PublishRefusal.conflict(Message.of(
                    "publish.name-taken",
                    "you already have an app with this name; publish to the existing app, or"
                            + " choose a different name"));
        try {
            return AppNames.of(name, title, catalog.takenNames(guid, actor));
        } catch (IllegalArgumentException invalid) {
            throw PublishRefusal.badRequest(Message.from(invalid));
        }
    }

    /// Returns a random nine-digit ID, which fits in an R integer. It never ends in 0, because R might then print
    /// it in a form such as 1e+08.
    private static int newId() {
        return RANDOM.nextInt(10_000_000, 100_000_000) * 10 + RANDOM.nextInt(1, 10);
    }

    @Override
    public PublishedApp rename(Actor actor, String app, String name, String title)
            throws PublishRefusal, InterruptedException {
        PublishedApp found = findWritable(actor, app);
        AppNames old = found.names();
        String next = name.isEmpty() ? old.name() : name;
        if (actor.isItem() && !next.equals(old.name())) throw ItemRights.onlyPins();
        // Check only a changed name. A user who was added as an owner can have two apps with the same name, which must
        // not prevent publishing.
        names(found.guid(), nameOf(actor.who()), next.equals(old.name()) ? "" : next, title);
        String shown = title.isEmpty() ? old.title() : title;
        AppNames names = found.history().deployments().isEmpty()
                ? AppNames.of(next, shown, catalog.takenNames(found.guid(), found.publisher()))
                : new AppNames(next, shown, old.app());
        if (names.equals(old)) return found;
        PublishedApp changed = shared.change(found, known -> known.withNames(names, now(), store().writer()));
        auditChange(actor, changed, "title", names.displayName());
        return changed;
    }

    @Override
    public void approveParameters(Actor actor, PublishedApp app, String json, boolean ofSchedule)
            throws PublishRefusal {
        items.recordParameters(actor.who().person(), app, json, ofSchedule);
    }

    @Override
    public PublishedApp setVariables(Actor actor, String app, Map<String, Optional<SecretValue>> changes)
            throws PublishRefusal, InterruptedException {
        PublishedApp found = findOwned(actor, app);
        PublishedApp changed = shared.change(found, known -> known.withVariables(changes, now(), store().writer()));
        if (!changed.variables().equals(found.variables()))
            auditChange(actor, changed, "variables", String.join(" ", new TreeSet<>(changes.keySet())));
        items.recordVariables(actor.who().person(), changed, changes.keySet());
        return changed;
    }

    @Override
    public PublishedApp permit(Actor actor, PublishedApp seen, Permissions wanted)
            throws PublishRefusal, InterruptedException {
        AccountNames accounts = store().accounts();
        PublishedApp changed = shared.change(findChangeable(actor, seen.guid()), known -> {
            Permissions current = known.permissions(accounts);
            return known.withPermissions(current.changed(seen.permissions(), wanted), accounts, store().writer());
        });
        Permissions permissions = changed.permissions();
        String viewers = permissions.everybody()
                ? "everybody"
                : "users " + new TreeSet<>(permissions.users()) + ", groups " + new TreeSet<>(permissions.groups());
        auditChange(actor, changed, "audience", "owners " + new TreeSet<>(permissions.owners()) + ", " + viewers);
        return changed;
    }

    @Override
    public boolean allowsVisitors() {
        return publicApps.areAllowed();
    }

    @Override
    public PublishedApp setPublic(Actor actor, String app, boolean wanted) throws PublishRefusal, InterruptedException {
        PublishedApp found = findChangeable(actor, app);
        if (wanted) {
            requireVisitorsAllowed();
            publicApps.open(found.guid());
        } else publicApps.close(found.guid());
        if (wanted != found.isPublic()) auditChange(actor, found, "visitors", wanted);
        return store().findIncludingDeleted(found.guid()).orElseThrow();
    }

    @Override
    public List<String> ownerWarnings(PublishedApp before, PublishedApp after) {
        return items.ownerWarnings(before, after);
    }

    @Override
    public List<PublishedApp> readablePins(Principal who) {
        return who.callingItem().map(items::readablePins).orElseGet(() -> pins.readableBy(who));
    }

    @Override
    public boolean isListed(PublishedApp app, AppVersion version) {
        return pins.isListed(app, version);
    }

    @Override
    public void deletePinVersion(Actor actor, String app, int version) throws PublishRefusal, InterruptedException {
        PublishedApp found = findWritable(actor, app);
        auditChange(
                actor,
                found,
                "change",
                "deleted version "
                        + pins.deleteVersion(actor.who(), found, version).number());
    }

    @Override
    public PublishedApp trust(Actor actor, String app, boolean trusted) throws PublishRefusal, InterruptedException {
        PublishedApp found = findChangeable(actor, app);
        if (!actor.who().isAdmin()) throw new PublishRefusal(403, "only an administrator can mark an app as trusted");
        PublishedApp changed = shared.change(found, known -> known.withTrusted(trusted, store().writer()));
        auditChange(actor, changed, "trusted", trusted);
        return changed;
    }

    @Override
    public void delete(Actor actor, String app) throws PublishRefusal, InterruptedException {
        PublishedApp found = findChangeable(actor, app);

        shared.change(found, AppRecord::delete);
        String title = found.names().displayName();
        audit(actor, Audit.EventType.PUBLISHED_DELETED, found, "title", title);

        End reason = End.Stopped.withReason(actor.who().user().value(), "the app was deleted");
        for (Session session : shared.others().view().reachableSessions().toList())
            if (session.state().isLive() && belongsTo(session, found)) sessions.stop(session.id(), reason);
    }

    @Override
    public PublishedApp describe(Actor actor, String app, String description)
            throws PublishRefusal, InterruptedException {
        PublishedApp found = findWritable(actor, app);
        if (description.length() > AppLabels.MAX_DESCRIPTION_LENGTH
                || description.chars().anyMatch(Character::isISOControl))
            throw PublishRefusal.badRequest(Message.of(
                    "publish.invalid-description",
                    "a description must be one line of at most {limit} characters",
                    AppLabels.MAX_DESCRIPTION_LENGTH));
        if (description.equals(found.description())) return found;
        PublishedApp changed =
                shared.change(found, known -> known.withDescription(description, now(), store().writer()));
        auditChange(actor, changed, "description", description);
        return changed;
    }

    @Override
    public void stopSession(Actor actor, String app, String id) throws PublishRefusal, InterruptedException {
        PublishedApp found = findChangeable(actor, app);
        Session session = Optional.of(id)
                .filter(SessionId::isWellFormed)
                .map(SessionId::new)
                .flatMap(shared.others().view()::session)
                .filter(it -> belongsTo(it, found))
                .orElseThrow(() -> new PublishRefusal(404, "session not found for this app"));
        if (sessions.stop(session.id(), new End.Stopped(actor.who().user().value()))
                .isEmpty())
            throw new PublishRefusal(
                    503,
                    Message.of(
                            "publish.stop-unreachable",
                            "could not stop the session because its node is not responding"));
        audit(actor, Audit.EventType.SESSION_STOP, found, "session", id);
    }

    private boolean belongsTo(Session session, PublishedApp app) {
        return catalog.appOf(session).filter(it -> it.guid().equals(app.guid())).isPresent();
    }

    @Override
    public AppVersion upload(Actor actor, String app, InputStream bundle)
            throws PublishRefusal, IOException, InterruptedException {
        PublishedApp found = findForUpload(actor, app);
        ArchiveStore.Stored<Requirements> stored =
                BundleArchive.store(archives, bundle, maxBundleBytes(), file -> inspect(actor, file));
        AtomicInteger id = new AtomicInteger();
        int node = shared.others().position();
        UserId user = nameOf(actor.who());
        Set<AccountId> uploaders =
                actor.isItem() ? Set.of() : Set.of(store().accounts().idOf(user));
        PublishedApp changed = shared.change(found, known -> {
            int number = known.history().nextNumber();
            id.set(VersionIds.next(known.history(), now(), node, RANDOM));
            AppVersion added = new AppVersion(
                    id.get(), number, user, now(), stored.digest(), stored.bytes(), stored.checked(), Optional.empty());
            return known.withUploaders(uploaders).with(known.history().with(added));
        });
        AppVersion version =
                changed.history().version(id.get()).orElseThrow(() -> new PublishRefusal(404, "the app was deleted"));
        auditChange(actor, changed, "uploaded", version.number());
        return version;
    }

    private Requirements inspect(Actor actor, Path bundle) throws PublishRefusal {
        byte[] manifest = BundleArchive.check(bundle, maxBundleBytes())
                .manifest()
                .orElseThrow(() -> PublishRefusal.badRequest(Message.of(
                        "publish.no-manifest", "the bundle has no manifest.json in its top-level directory")));
        if (actor.isItem() && !toolchain.isPin(manifest)) throw ItemRights.onlyPins();
        requireSandboxedPins(actor);
        return toolchain.inspect(manifest);
    }

    /// COMPAT(0.10.0): Old gateways show a pin in a session, where the scripts that an item wrote would run on the
    /// portal's origin.
    private void requireSandboxedPins(Actor actor) throws PublishRefusal {
        if (!actor.isItem() || !policy.pathMode()) return;
        try {
            shared.others().awaitRoles();
        } catch (InterruptedException closing) {
            // The check of an archive can throw only a refusal.
            Thread.currentThread().interrupt();
            throw new PublishRefusal(503, "this server is shutting down; write the pin again");
        }
        View cluster = shared.others().view();
        if (!Gateways.knowsAllRoles(cluster))
            throw new PublishRefusal(503, "a node is still joining; write the pin again in a moment");
        if (MinimumVersion.V0_11.isMissedByAGateway(cluster))
            throw new PublishRefusal(
                    403,
                    "in path mode, the key of published content cannot write pins while a gateway runs"
                            + " Carrel 0.10.0 or earlier; ask an administrator to upgrade all gateways");
    }

    @Override
    public Deployment deploy(Actor actor, String app, OptionalInt version, boolean activates)
            throws PublishRefusal, InterruptedException {
        PublishedApp named = findWritable(actor, app);
        PublishedApp found = shared.awaitIssued(() -> store().find(named.guid())
                        .filter(it -> version.isEmpty()
                                || it.history().version(version.getAsInt()).isPresent()))
                .orElse(named);
        AppVersion wanted = (version.isPresent()
                        ? found.history().version(version.getAsInt())
                        : found.history().versions().stream().findFirst())
                .orElseThrow(() -> new PublishRefusal(
                        404,
                        "this version of the app does not exist, or has not reached this server yet;"
                                + " only the newest " + VersionHistory.VERSIONS_KEPT + " versions are kept"));
        UserId user = nameOf(actor.who());
        requireSandboxedPins(actor);
        if (actor.isItem()) requireOwnPin(actor, wanted);
        else items.recordDeployment(user, found, wanted, activates);
        AppAddress address = AppAddress.of(catalog.ownsAddress(found) ? found.app() : freeAddress(found));
        found = shared.change(found, known -> known.withAddress(address, store().writer()));
        Deployment deployment = deployments.start(found, wanted, user, activates);
        audit(actor, Audit.EventType.PUBLISHED_DEPLOYED, found, activates ? "version" : "preview", wanted.number());
        return deployment;
    }

    /// Keeps a key from making live another user's draft, or anything that is not a pin.
    private void requireOwnPin(Actor item, AppVersion version) throws PublishRefusal, InterruptedException {
        if (!version.by().equals(nameOf(item.who()))) throw ItemRights.onlyPins();
        if (version.isPin()) return;
        if (version.release().isPresent()) throw ItemRights.onlyPins();
        try {
            inspect(item, archives.fetch(version.bundle()));
        } catch (IOException _) {
            throw new PublishRefusal(503, "could not read the uploaded version; write the pin again");
        }
    }

    /// Finds a new address for a published app after an app in the settings file has taken its address.
    private AppId freeAddress(PublishedApp app) {
        Set<AppId> taken = catalog.takenNames(app.guid(), app.publisher());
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
        requireGateway();
        Duration bounded = wait.compareTo(PublishService.MAX_WAIT) < 0 ? wait : PublishService.MAX_WAIT;
        Predicate<PublishedApp> hasDeployment =
                it -> it.history().deployment(id).isPresent();
        shared.awaitIssued(() -> store().all().stream().filter(hasDeployment).findFirst());
        PublishedApp app = shared.awaitPresent(
                        () -> managed(who).stream().filter(hasDeployment).findFirst())
                .orElseThrow(() -> new PublishRefusal(404, "the deployment does not exist, or its app was deleted"));
        return deployments.task(app, app.history().deployment(id).orElseThrow(), Math.max(first, 0), bounded, isClient);
    }

    private Instant now() {
        return time.instant();
    }

    private PublishedAppStore store() {
        return shared.store();
    }

    @Override
    public void auditChange(Actor actor, PublishedApp app, String name, Object value) {
        audit(actor, Audit.EventType.PUBLISHED_CHANGED, app, name, value);
    }

    private void audit(Actor actor, Audit.EventType what, PublishedApp app, String name, Object value) {
        audit.note(Audit.Entry.of(what, actor.who().user(), Audit.Entry.OK)
                .with("app", app.app())
                .with(name, value)
                .withRequest(actor.head()));
    }
}
