package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.app.Variables;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppAddress;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.PublishedApp;

/// The records of published apps in the replicated store. Only gateways write the records. Agents read them in full: an
/// agent needs an app's variables to run the app, and its permissions to admit users.
public final class PublishedAppStore implements AlertSource {
    private static final AlertType NAME_CONFLICT = AlertType.warning(
                    "published.name-conflict",
                    "two apps were published under the same name, {name}, while the nodes could not reach each"
                            + " other. The app that {publisher} published has moved to /app/{app}",
                    "tell the app's owners about the new address. This message"
                            + " disappears when the app is published again or deleted")
            .per("app")
            .clusterWide();

    /// The maximum number of records, including those of deleted apps.
    static final int MAX_RECORDS = 50_000;

    public static final RecordType<AppRecord> TYPE = RecordType.of(
                    "published-apps", AppRecord.class, AppRecord::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES)
            .pruning()
            .validIf((guid, app) -> app.guid().equals(guid));

    private final ReplicatedMap<AppRecord> records;
    private final Accounts accounts;
    private final AccountNames names;
    private final List<PerAppRecords<?>> attached = new CopyOnWriteArrayList<>();
    private final List<UnaryOperator<PublishedApp>> adjustments = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    /// Each app's previous variables by GUID, used to detect when a secret is replaced or removed.
    private final Map<String, Variables> lastVariables = new ConcurrentHashMap<>();
    /// Whether the store's file may still contain secrets that were replaced. Initially true, because an earlier
    /// Carrel process may have left such secrets in the file.
    private final AtomicBoolean hasOldSecrets = new AtomicBoolean(true);
    /// By GUID. A deployment changes its app several times, and each change would otherwise convert every app again.
    private final Map<String, CachedView> views = new ConcurrentHashMap<>();
    private volatile long position;
    private volatile Snapshot snapshot = Snapshot.NONE;

    /// @param byGuid all apps including deleted ones, oldest first
    record Snapshot(long position, long accountsVersion, Map<String, PublishedApp> byGuid) {
        static final Snapshot NONE = new Snapshot(-1, -1, Map.of());
    }

    private record CachedView(AppRecord source, long accountsVersion, PublishedApp view) {}

    public PublishedAppStore(ReplicatedMap<AppRecord> records, Accounts accounts) {
        this.records = records;
        this.accounts = accounts;
        this.names = new ListedAccounts(accounts);
        records.subscribe(this::changed);
        records.warnNear("published-items", PublishedApps.MAX_APPS, () -> all().size());
    }

    /// Ties the records of another type to their apps, so that deleting an app removes them.
    public <V> PerAppRecords<V> attach(ReplicatedMap<V> map) {
        PerAppRecords<V> perApp = new PerAppRecords<>(
                map, guid -> records.get(guid).filter(AppRecord::deleted).isPresent());
        attached.add(perApp);
        return perApp;
    }

    /// Attaches records that change how their apps appear to all readers of this store.
    <V> PerAppRecords<V> attach(ReplicatedMap<V> map, BiFunction<PublishedApp, V, PublishedApp> adjust) {
        PerAppRecords<V> perApp = attach(map);
        adjustments.add(
                app -> perApp.get(app.guid()).map(it -> adjust.apply(app, it)).orElse(app));
        map.subscribe((_, _) -> signalChange());
        return perApp;
    }

    /// Changes how apps appear, after the earlier adjustments. Call [#signalChange] when the result changes.
    void adjust(UnaryOperator<PublishedApp> adjustment) {
        adjustments.add(adjustment);
    }

    /// @param listener runs for every app now, and after every change. It must be quick
    public void subscribe(Runnable listener) {
        records.subscribe((_, _) -> listener.run());
    }

    private synchronized void changed(String guid, AppRecord app) {
        Variables before = lastVariables.put(guid, app.variables());
        if (before != null && !before.equals(app.variables())) hasOldSecrets.set(true);
        signalChange();
    }

    /// @param listener runs now, and after every change to an app or to its details. It must be quick
    public void onChange(Runnable listener) {
        listeners.add(listener);
        listener.run();
    }

    /// Ends the waits in `awaitAfter`, and calls the listeners.
    public synchronized void signalChange() {
        position++;
        notifyAll();
        listeners.forEach(Runnable::run);
    }

    /// Returns a counter that increases whenever an app's record changes.
    public long position() {
        return position;
    }

    /// Waits until the change counter `position()` exceeds `after`, or until the timeout expires.
    synchronized void awaitAfter(long after, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos(); left > 0 && position <= after; left = deadline - System.nanoTime())
            TimeUnit.NANOSECONDS.timedWait(this, left);
    }

    /// Returns the current snapshot, which is the same instance until an app or an account changes.
    Snapshot snapshot() {
        long now = position;
        long accountsVersion = accounts.version();
        Snapshot last = snapshot;
        if (last.position() == now && last.accountsVersion() == accountsVersion) return last;
        Map<String, PublishedApp> byGuid = new LinkedHashMap<>();
        for (AppRecord app : resolved()) {
            PublishedApp view = viewOf(app, accountsVersion);
            for (UnaryOperator<PublishedApp> adjustment : adjustments) view = adjustment.apply(view);
            byGuid.put(app.guid(), view);
        }
        Snapshot next = new Snapshot(now, accountsVersion, byGuid);
        snapshot = next;
        return next;
    }

    private PublishedApp viewOf(AppRecord app, long accountsVersion) {
        CachedView known = views.get(app.guid());
        if (known != null
                && known.accountsVersion() == accountsVersion
                && known.source().equals(app)) return known.view();
        PublishedApp view = app.view(names);
        views.put(app.guid(), new CachedView(app, accountsVersion, view));
        return view;
    }

    /// Returns all apps, including deleted ones. The result is the same instance until an app or an account changes.
    public Map<String, PublishedApp> byGuid() {
        return snapshot().byGuid();
    }

    /// The records, oldest first, with unique addresses and version numbers, and without removed secrets.
    List<AppRecord> resolved() {
        List<AppRecord> all =
                records.all().values().stream().sorted(AppRecord.OLDEST_FIRST).toList();
        Map<String, AppAddress> moved = AppAddress.resolveConflicts(all);
        return all.stream().map(app -> resolved(app, moved)).toList();
    }

    private AppRecord resolved(AppRecord app, Map<String, AppAddress> moved) {
        AppAddress address = moved.get(app.guid());
        return (address == null ? app : app.withAddress(address, writer()))
                .with(app.history().renumbered())
                .withoutRemovedValues();
    }

    /// Returns the apps that are not deleted, oldest first.
    public List<PublishedApp> all() {
        return snapshot().byGuid().values().stream()
                .filter(app -> !app.deleted())
                .toList();
    }

    public Optional<PublishedApp> find(String guid) {
        return findIncludingDeleted(guid).filter(app -> !app.deleted());
    }

    public Optional<PublishedApp> findIncludingDeleted(String guid) {
        return Optional.ofNullable(snapshot().byGuid().get(guid));
    }

    /// Returns whether the permissions of any app list this user.
    public boolean isSharedWith(UserId user) {
        return all().stream()
                .anyMatch(app ->
                        app.owners().contains(user) || app.permissions().users().contains(user));
    }

    boolean hasFormerOwner(String guid) {
        return records.get(guid).filter(app -> app.hasFormerOwner(names)).isPresent();
    }

    long countPublishedBy(UserId user) {
        return records.all().values().stream()
                .filter(app -> !app.deleted() && accounts.owns(user, app.publisher()))
                .count();
    }

    AccountNames accounts() {
        return names;
    }

    String writer() {
        return records.writer();
    }

    PublishedApp create(AppRecord app) throws IOException {
        records.update(app.guid(), _ -> app);
        return findIncludingDeleted(app.guid()).orElseThrow();
    }

    /// Changes an app's record. A change that revokes or removes something succeeds even if the disk is full.
    /// @param change receives the current record, and may be called twice
    PublishedApp change(String guid, UnaryOperator<AppRecord> change) throws IOException {
        saveResolvedConflicts();
        try {
            records.update(guid, known -> change.apply(known.orElseThrow()));
        } catch (IOException unsaved) {
            AppRecord before = records.get(guid).orElseThrow();
            if (!change.apply(before).takesAwayFrom(before)) throw unsaved;
            records.enforce(guid, known -> change.apply(known.orElseThrow()));
        }
        return findIncludingDeleted(guid).orElseThrow();
    }

    void awaitReplication() throws InterruptedException {
        records.awaitReplication();
    }

    /// Removes the attached records of deleted apps, saves the resolution of address conflicts, and purges replaced
    /// secrets from the store's file. Call this method after a record changes, even on another node.
    /// @return false if the secrets could not be purged yet
    public boolean tidy(boolean isGateway) throws IOException {
        attached.forEach(PerAppRecords::removeOrphans);
        if (isGateway) saveResolvedConflicts();
        if (hasOldSecrets.getAndSet(false) && !records.compact()) hasOldSecrets.set(true);
        return !hasOldSecrets.get();
    }

    /// Saves the new address of each app that lost an address conflict. Otherwise, the losing app would return to
    /// its old address when the winning app is deleted.
    private void saveResolvedConflicts() throws WriteRefused {
        Map<String, AppAddress> moved =
                AppAddress.resolveConflicts(List.copyOf(records.all().values()));
        for (AppRecord app : records.all().values())
            if (!resolved(app, moved).equals(app))
                records.enforce(app.guid(), known -> resolved(known.orElseThrow(), moved));
    }

    @Override
    public List<Alert> activeAlerts() {
        return resolved().stream()
                .filter(app -> !app.deleted())
                .flatMap(app -> addressConflict(app).stream())
                .limit(MAX_ALERTS)
                .toList();
    }

    private Optional<Alert> addressConflict(AppRecord app) {
        AppAddress address = app.labels().address().value();
        return address.movedFrom()
                .map(lost -> NAME_CONFLICT.with(
                        "name", lost, "publisher", app.view(names).publisher(), "app", address.id()));
    }
}
