package org.carrel.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.cluster.trust.Role;

/// Checks revisions on this node, and switches the running server to them.
public final class NodeRevisions implements AlertSource {
    private static final AlertType RESTART_NEEDED = AlertType.warning(
            "shared-settings.restart-needed",
            "these applied settings need a restart of this node: {keys}",
            "run `sudo systemctl reload carrel` on this node");
    private static final AlertType FALLBACK = AlertType.error(
            "shared-settings.fallback",
            "this node uses {settings}, because it {cause}",
            "fix the cause and run `sudo systemctl reload carrel`, or run `sudo carrel apply --rollback`");
    private static final AlertType UNAPPLIED = AlertType.warning(
            "shared-settings.unapplied",
            "changes to this node's files have no effect yet, because it uses {revision}: {keys}",
            "if this machine holds the cluster's settings, run `sudo carrel apply`;"
                    + " otherwise, undo the changes and make them on that machine");

    /// The subdirectory of the state directory that holds the settings of revisions.
    public static final String DIRECTORY = "settings";

    private final Configuration started;
    private final boolean isGateway;
    private final LiveAppCatalog catalog;
    private final RevisionFiles files;
    private final SettingsDigests digests;
    private volatile RevisionFiles.State state;

    /// @param started the configuration from which `settings` were loaded
    public NodeRevisions(Configuration started, Settings settings, LiveAppCatalog catalog) throws IOException {
        this.started = started;
        this.catalog = catalog;
        isGateway = settings.node().roles().contains(Role.GATEWAY);
        files = new RevisionFiles(settings);
        digests = new SettingsDigests(started);
        RevisionFiles.State stored = files.read();
        state = stored.using(started.revision(), stored.failure());
    }

    public Optional<Revision> active() {
        RevisionFiles.State now = state;
        return now.find(now.activeId());
    }

    /// Returns the revisions that the next start may use. Their apps must stay on disk.
    public List<Revision> retained() {
        return state.revisions();
    }

    /// Returns why the server could not start with the latest revision, if it could not.
    public Optional<String> startFailure() {
        return Optional.of(state.failure()).filter(reason -> !reason.isEmpty());
    }

    /// Checks whether this node can use the revision. Missing programs and packages are not errors.
    public synchronized SettingsReport check(Revision revision) throws IOException {
        if (started.fixed().isPresent()) return refusal(revision, "the demo cannot use shared settings");
        if (startFailure().isPresent() && retained().stream().limit(1).anyMatch(revision::equals))
            return refusal(revision, state.failure());
        Configuration.Layer layer = files.staged(revision);
        try {
            files.unpack(layer);
            Configuration candidate = started.with(Optional.of(layer));
            Configuration.Loaded loaded = candidate.loadWithStartupFile();
            return loaded instanceof Configuration.Loaded.Usable(var settings, var report)
                    ? report.plus(SettingsCheck.checkFiles(settings, candidate))
                    : loaded.report();
        } finally {
            files.prune(layer.files(), _ -> false);
        }
    }

    /// Checks the revision and, unless the report has errors, switches the apps and the reloadable settings to it.
    public synchronized SettingsReport activate(Revision revision) throws IOException, InterruptedException {
        SettingsReport report = check(revision);
        if (report.hasErrors()) return report;
        Configuration.Layer layer = files.active(revision);
        if (!active().equals(Optional.of(revision))) store(layer);
        catalog.switchTo(started.with(Optional.of(layer)));
        prune();
        return report;
    }

    /// Returns to the node's own files, unless the report about them has errors.
    public synchronized SettingsReport deactivate() throws IOException, InterruptedException {
        Configuration own = started.withoutRevision();
        SettingsReport report = own.load(false, new SettingsReport.Collector()).report();
        if (report.hasErrors()) return report;
        files.deleteState();
        state = RevisionFiles.State.EMPTY;
        catalog.switchTo(own);
        prune();
        return report;
    }

    /// Records that the server has opened, so that a later start can fall back to the same revision.
    public synchronized void confirmStart() {
        started.revision().filter(retained()::contains).ifPresent(revision -> {
            state = state.started(revision);
            files.tryWrite(state);
        });
        prune();
    }

    /// Until it restarts, the server may still read a file that the active revision no longer names.
    private void prune() {
        Set<String> current = fileNames(active());
        Set<String> atStart = fileNames(started.revision());
        files.prune(
                files.activeFiles(),
                name -> current.contains(name) || atStart.contains(name) && !Logos.hasImageExtension(name));
    }

    private static Set<String> fileNames(Optional<Revision> revision) {
        return revision.map(it -> it.settings().files().keySet()).orElse(Set.of());
    }

    private void store(Configuration.Layer layer) throws IOException {
        RevisionFiles.State next = state.activated(layer.revision(), digests.ofOwnFiles());
        try {
            files.unpack(layer);
            files.write(next);
        } catch (IOException failed) {
            Optional<Revision> before = active();
            if (before.isPresent()) files.unpack(files.active(before.get()));
            throw failed;
        }
        state = next;
    }

    /// Returns the settings of a revision that arrived after the start. A right that they take away must end at once,
    /// even if its setting otherwise needs a restart.
    public Optional<Settings> appliedSinceStart() {
        return active().map(Revision::id).equals(started.revision().map(Revision::id))
                ? Optional.empty()
                : Optional.of(catalog.settings());
    }

    /// Returns the shared settings with which this node runs.
    public SharedSettings sharedSettings() {
        return active().map(Revision::settings)
                .orElseGet(() -> new OwnSettings(started).share(isGateway, new SettingsReport.Collector()));
    }

    /// Returns the changed settings that take effect only when this node restarts.
    public List<String> restartKeys() {
        Optional<SharedSettings> now = active().map(Revision::settings);
        Optional<SharedSettings> before = started.revision().map(Revision::settings);
        if (now.equals(before)) return List.of();
        if (now.isPresent() && before.isPresent()) return now.get().restartKeys(before.get(), started.schema());
        // The node's own certificate has another path than a revision's, so a new certificate needs a restart too.
        SharedSettings own = (now.isPresent() ? OwnSettings.atStartup(started) : new OwnSettings(started))
                .share(isGateway, new SettingsReport.Collector());
        return now.orElse(own).restartKeys(before.orElse(own), started.schema(), Set.of());
    }

    /// Returns the digests with which nodes compare their files, or empty if the node does not use its own files.
    public Optional<SettingsDigests.Summary> summarize() {
        return active().isPresent() || started.fixed().isPresent() ? Optional.empty() : digests.summarize();
    }

    @Override
    public Cost cost() {
        return Cost.READS_FILES;
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> alerts = new ArrayList<>(alerts(state, digests));
        List<String> keys = restartKeys();
        if (!keys.isEmpty()) alerts.add(RESTART_NEEDED.with("keys", SettingsDigests.list(keys)));
        return alerts;
    }

    /// Returns the alerts that do not depend on a running server.
    static List<Alert> alerts(RevisionFiles.State state, SettingsDigests digests) {
        List<Alert> alerts = new ArrayList<>();
        Optional<Revision> active = state.find(state.activeId());
        if (!state.failure().isEmpty())
            alerts.add(FALLBACK.with(
                    "settings",
                    active.map(Revision::toString).orElse("its own settings file"),
                    "cause",
                    state.failure()));
        List<String> edited = active.map(revision -> digests.unapplied(state.ownDigests(), revision))
                .orElse(List.of());
        if (!edited.isEmpty())
            alerts.add(UNAPPLIED.with("revision", active.orElseThrow(), "keys", SettingsDigests.list(edited)));
        return alerts;
    }

    private static SettingsReport refusal(Revision revision, String reason) {
        SettingsReport.Collector findings = new SettingsReport.Collector();
        findings.error(SourcePosition.of(revision.toString()), reason);
        return findings.report();
    }
}
